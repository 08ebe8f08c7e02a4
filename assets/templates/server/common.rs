/// The names of the fields that survive a crash, each with its value as JSON.
type Disk = Vec<(&'static str, String)>;

fn respond(state: &State, sent: &Vec<Message>, disk: &Disk) {
    let fields: Vec<String> = disk.iter().map(|(name, value)| format!("\"{}\":{}", name, value)).collect();
    let disk = format!("\"disk\":{{{}}},\"handles_restart\":true", fields.join(","));
    println!("{{\"state\":{},\"sent\":{},{}}}", state.write(), sent.write(), disk);
}

/// A minimal JSON implementation, because a single file cannot depend on crates.
enum Value {
    Null,
    Flag(bool),
    Number(i64),
    Text(String),
    List(Vec<Value>),
    Object(Vec<(String, Value)>),
}

impl Value {
    fn parse(text: &str) -> Value {
        Value::next(&mut text.chars().peekable())
    }

    fn get(&self, name: &str) -> &Value {
        let Value::Object(fields) = self else { return &Value::Null };
        fields.iter().find(|(known, _)| known == name).map_or(&Value::Null, |(_, value)| value)
    }

    fn next(text: &mut std::iter::Peekable<std::str::Chars<'_>>) -> Value {
        while text.next_if(|sign| sign.is_whitespace() || matches!(sign, ',' | ':')).is_some() {}
        match text.next().unwrap() {
            '"' => {
                // Requests are ASCII. Any other character is escaped as one or two UTF-16 units.
                let mut units = Vec::new();
                loop {
                    units.push(match text.next().unwrap() {
                        '"' => return Value::Text(String::from_utf16_lossy(&units)),
                        '\\' => match text.next().unwrap() {
                            'n' => '\n' as u16,
                            't' => '\t' as u16,
                            'u' => u16::from_str_radix(&text.by_ref().take(4).collect::<String>(), 16).unwrap(),
                            sign => sign as u16,
                        },
                        sign => sign as u16,
                    });
                }
            }
            '[' => Value::List(Value::until(text, ']')),
            '{' => {
                let mut all = Value::until(text, '}').into_iter();
                let mut fields = Vec::new();
                while let (Some(Value::Text(name)), Some(value)) = (all.next(), all.next()) {
                    fields.push((name, value));
                }
                Value::Object(fields)
            }
            first => {
                let mut word = String::from(first);
                while let Some(sign) = text.next_if(char::is_ascii_alphanumeric) {
                    word.push(sign);
                }
                match word.as_str() {
                    "null" => Value::Null,
                    "true" | "false" => Value::Flag(word == "true"),
                    _ => Value::Number(word.parse().unwrap()),
                }
            }
        }
    }

    fn until(text: &mut std::iter::Peekable<std::str::Chars<'_>>, end: char) -> Vec<Value> {
        let mut all = Vec::new();
        loop {
            while text.next_if(|sign| sign.is_whitespace() || matches!(sign, ',' | ':')).is_some() {}
            if text.next_if_eq(&end).is_some() {
                return all;
            }
            all.push(Value::next(text));
        }
    }
}

trait Json {
    fn read(value: &Value) -> Self;
    fn write(&self) -> String;
}

impl Json for bool {
    fn read(value: &Value) -> bool {
        matches!(value, Value::Flag(true))
    }
    fn write(&self) -> String {
        self.to_string()
    }
}

impl Json for u64 {
    fn read(value: &Value) -> u64 {
        i64::read(value) as u64
    }
    fn write(&self) -> String {
        self.to_string()
    }
}

impl Json for i64 {
    fn read(value: &Value) -> i64 {
        if let Value::Number(number) = value {
            *number
        } else {
            0
        }
    }
    fn write(&self) -> String {
        self.to_string()
    }
}

impl Json for String {
    fn read(value: &Value) -> String {
        if let Value::Text(text) = value {
            text.clone()
        } else {
            String::new()
        }
    }
    fn write(&self) -> String {
        format!("\"{}\"", self.replace('\\', "\\\\").replace('"', "\\\""))
    }
}

impl<T: Json> Json for Option<T> {
    fn read(value: &Value) -> Option<T> {
        if let Value::Null = value {
            None
        } else {
            Some(T::read(value))
        }
    }
    fn write(&self) -> String {
        self.as_ref().map_or("null".into(), T::write)
    }
}

impl<T: Json> Json for Vec<T> {
    fn read(value: &Value) -> Vec<T> {
        if let Value::List(items) = value {
            items.iter().map(T::read).collect()
        } else {
            Vec::new()
        }
    }
    fn write(&self) -> String {
        format!("[{}]", self.iter().map(T::write).collect::<Vec<_>>().join(","))
    }
}

impl<K: Ord + ToString + std::str::FromStr, T: Json> Json for std::collections::BTreeMap<K, T> {
    fn read(value: &Value) -> Self {
        let Value::Object(fields) = value else { return Self::new() };
        fields.iter().map(|(name, value)| (name.parse().ok().unwrap(), T::read(value))).collect()
    }
    fn write(&self) -> String {
        let fields =
            self.iter().map(|(name, value)| format!("{}:{}", name.to_string().write(), value.write()));
        format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
    }
}

/// The JSON name of a field. `type` is a Rust keyword, so the structs call it `kind`.
fn json_name(field: &str) -> &str {
    if field == "kind" {
        "type"
    } else {
        field
    }
}

/// Reads and writes a struct with these fields. It is exported so that the lines above it can use it.
#[macro_export]
macro_rules! object {
    ($object:ident: $($field:ident)*) => {
        impl Json for $object {
            fn read(value: &Value) -> $object {
                $object { $($field: Json::read(value.get(json_name(stringify!($field)))),)* }
            }
            fn write(&self) -> String {
                let fields = [$(format!("\"{}\":{}", json_name(stringify!($field)), self.$field.write())),*];
                format!("{{{}}}", fields.join(","))
            }
        }
    };
}
