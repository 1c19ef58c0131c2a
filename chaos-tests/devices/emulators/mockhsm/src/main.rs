//! The HTTP interface of yubihsm-connector in front of a YubiHSM 2 in software: PORT [SEED].
//!
//! The device has the factory's authentication key (1, "password"). With SEED, a file of 32 bytes,
//! it also has that Ed25519 key as asymmetric key 1. As soon as there is a file SEED.next, that one
//! takes its place, and sessions go on.

use std::{
    env, fs, mem,
    os::unix::process::CommandExt,
    panic,
    process::{self, Command},
    time::{SystemTime, UNIX_EPOCH},
};
use yubihsm::{
    asymmetric::Algorithm,
    authentication::Credentials,
    connector::{http::Server, HttpConfig},
    object,
    Capability, Client, Connector, Domain,
};

fn main() {
    let arguments: Vec<String> = env::args().collect();
    let port = arguments[1].parse().expect("no port");
    let seed = arguments.get(2);
    // The software device panics where a real one answers with an error, as for a message of a
    // session that it has forgotten. Then the program starts anew, as if the device was plugged in
    // again.
    let _ = panic::catch_unwind(|| serve(port, seed.map(String::as_str)));
    let failure = Command::new(env::current_exe().unwrap())
        .args(&arguments[1..])
        .exec();
    panic!("no new start: {failure}");
}

fn serve(port: u16, seed: Option<&str>) {
    let device = Connector::mockhsm();
    // Deriving it takes a second in a debug build.
    let factory = Credentials::default();
    let session = || Client::open(device.clone(), factory.clone(), false).expect("no session");
    let put = |seed: Vec<u8>| {
        session()
            .put_asymmetric_key(
                1,
                "validator".into(),
                Domain::DOM1,
                Capability::SIGN_EDDSA | Capability::EXPORTABLE_UNDER_WRAP,
                Algorithm::Ed25519,
                seed,
            )
            .expect("the key was refused");
    };
    if let Some(file) = seed {
        put(fs::read(file).expect("the seed cannot be read"));
    }
    let next = seed.map(|file| format!("{file}.next"));
    // Sessions get other ids than before, so that a forgotten one is seldom taken for a new one.
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    for _ in 0..now.subsec_micros() % 8 {
        mem::forget(session());
    }
    let config = HttpConfig {
        port,
        ..HttpConfig::default()
    };
    let server = Server::new(&config, device.clone()).unwrap_or_else(|e| {
        eprintln!("{e}");
        process::exit(1)
    });
    loop {
        if let Some(other) = next.as_ref().and_then(|file| fs::read(file).ok()) {
            fs::remove_file(next.as_ref().unwrap()).expect("it stays");
            session()
                .delete_object(1, object::Type::AsymmetricKey)
                .expect("the key stays");
            put(other);
        }
        // Fails for an unknown session, and can go on.
        if let Err(e) = server.handle_request() {
            eprintln!("{e}");
        }
    }
}
