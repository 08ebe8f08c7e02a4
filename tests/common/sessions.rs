//! The ways in which a test starts a run. A setting or a command that fails is a failure of the test.

use synod::catalog::{self, Setup};
use synod::session::Session;

/// A new cluster with settings such as `("nodes", "3")` or `("break", "random-leader")`.
#[track_caller]
pub fn session(protocol: &str, settings: &[(&str, &str)]) -> Session {
    let mut setup = Setup::new(catalog::protocol(protocol).unwrap());
    for (key, value) in settings {
        setup.set(key, value).unwrap();
    }
    Session::new(setup).unwrap()
}

/// A new cluster after these commands.
#[track_caller]
pub fn session_after(protocol: &str, settings: &[(&str, &str)], commands: &[&str]) -> Session {
    let mut session = session(protocol, settings);
    for command in commands {
        if let Err(stop) = session.read(command, &mut |_| {}) {
            panic!("{command}: {stop:?}");
        }
    }
    session
}

/// The run of a whole script.
#[track_caller]
pub fn session_from_script(script: &str) -> Session {
    let (session, stop) = Session::from_script(script).unwrap();
    assert!(stop.is_none(), "{script}: {stop:?}");
    session
}
