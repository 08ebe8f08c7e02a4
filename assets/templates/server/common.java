/** JSON, since a single file has no libraries. */
class Json {
    final String text;
    int at = 0;

    Json(String text) {
        this.text = text;
    }

    boolean has(char sign) {
        while (" ,:".indexOf(text.charAt(at)) >= 0) at++;
        if (text.charAt(at) != sign) return false;
        at++;
        return true;
    }

    Object next() {
        if (has('"')) {
            var read = new StringBuilder();
            for (; text.charAt(at) != '"'; at++) {
                if (text.charAt(at) != '\\') {
                    read.append(text.charAt(at));
                } else if (text.charAt(++at) == 'u') {
                    read.append((char) Integer.parseInt(text.substring(at + 1, at + 5), 16));
                    at += 4;
                } else {
                    read.append(text.charAt(at));
                }
            }
            at++;
            return read.toString();
        }
        if (has('[')) {
            var items = new ArrayList<Object>();
            while (!has(']')) items.add(next());
            return items;
        }
        if (has('{')) {
            var fields = new TreeMap<String, Object>();
            while (!has('}')) fields.put((String) next(), next());
            return fields;
        }
        int start = at++;
        while (at < text.length() && Character.isLetterOrDigit(text.charAt(at))) at++;
        var word = text.substring(start, at);
        return word.equals("null") ? null : word.matches("-?\\d+") ? Long.valueOf(word) : (Object) word.equals("true");
    }

    static Object read(Object value, java.lang.reflect.Type type) throws Exception {
        var of = type instanceof java.lang.reflect.ParameterizedType generic ? generic.getActualTypeArguments() : null;
        if (value instanceof List<?> list) {
            var items = new ArrayList<Object>();
            for (var item : list) items.add(read(item, of[0]));
            return items;
        }
        if (!(value instanceof Map<?, ?> map)) return value;
        if (!(type instanceof Class<?> object)) {
            var items = new TreeMap<Object, Object>();
            for (var key : map.keySet()) items.put(of[0] == Long.class ? Long.valueOf((String) key) : key, read(map.get(key), of[1]));
            return items;
        }
        if (object.isRecord()) {
            var parts = new ArrayList<Object>();
            for (var part : object.getRecordComponents()) parts.add(read(map.get(part.getName()), part.getGenericType()));
            var types = Arrays.stream(object.getRecordComponents()).map(part -> part.getType()).toArray(Class<?>[]::new);
            return object.getDeclaredConstructor(types).newInstance(parts.toArray());
        }
        var made = object.getDeclaredConstructor().newInstance();
        for (var field : object.getDeclaredFields()) {
            var read = read(map.get(field.getName()), field.getGenericType());
            if (read != null) field.set(made, read);
        }
        return made;
    }

    static String response(Object state, Object sent, Object disk) throws Exception {
        return "{\"state\":" + write(state) + ",\"sent\":" + write(sent) + ",\"disk\":" + write(disk) + ",\"handles_restart\":true}";
    }

    static String write(Object value) throws Exception {
        if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof String text) return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        var parts = new ArrayList<String>();
        if (value instanceof List<?> list) {
            for (var item : list) parts.add(write(item));
            return "[" + String.join(",", parts) + "]";
        }
        if (value instanceof Map<?, ?> map) {
            for (var field : map.entrySet()) parts.add(write(field.getKey().toString()) + ":" + write(field.getValue()));
        } else {
            for (var field : value.getClass().getDeclaredFields()) {
                if (java.lang.reflect.Modifier.isStatic(field.getModifiers())) continue;
                field.setAccessible(true); // the fields of a record are private
                parts.add(write(field.getName()) + ":" + write(field.get(value)));
            }
        }
        return "{" + String.join(",", parts) + "}";
    }
}
