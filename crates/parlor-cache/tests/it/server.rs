//! Private Redis servers that tests can configure and kill.

use parlor_cache::RedisCache;
use parlor_ports::cache::Cache;
use std::process::{Child, Command};
use std::time::{Duration, Instant};
use tokio::net::TcpSocket;

/// The limit for any wait, even on a slow machine.
pub(crate) const DEADLINE: Duration = Duration::from_secs(20);

/// A Redis; killed when dropped.
pub(crate) struct Server {
    pub(crate) port: u16,
    directory: tempfile::TempDir,
    settings: Vec<String>,
    process: Child,
    /// Bound, but not listening. It keeps the system from giving the port to another program while Redis is down.
    _reservation: TcpSocket,
}

impl Server {
    /// Starts one with these settings, in which `PORT` stands for its port.
    pub(crate) fn start(settings: &[&str]) -> Self {
        let reservation = TcpSocket::new_v4().unwrap();
        reservation.set_reuseaddr(true).unwrap();
        reservation.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let port = reservation.local_addr().unwrap().port();

        let directory = tempfile::tempdir().unwrap();
        let mut all = vec!["--port".to_owned(), port.to_string()];
        all.extend(
            settings
                .iter()
                .map(|word| word.replace("PORT", &port.to_string())),
        );
        let process = run(&all, &directory);
        Self {
            port,
            directory,
            settings: all,
            process,
            _reservation: reservation,
        }
    }

    pub(crate) fn kill(&mut self) {
        self.process.kill().unwrap();
        self.process.wait().unwrap();
    }

    pub(crate) fn start_again(&mut self) {
        self.process = run(&self.settings, &self.directory);
    }

    pub(crate) fn signal(&self, signal: &str) {
        let pid = self.process.id().to_string();
        let sent = Command::new("kill").args([signal, &pid]).status().unwrap();
        assert!(sent.success());
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn run(settings: &[String], directory: &tempfile::TempDir) -> Child {
    Command::new("redis-server")
        .args(settings)
        .args([
            "--bind",
            "127.0.0.1",
            "--save",
            "",
            "--appendonly",
            "no",
            "--dir",
        ])
        .arg(directory.path())
        .args(["--loglevel", "warning"])
        .spawn()
        .expect("redis-server is installed")
}

pub(crate) async fn until_it_answers(cache: &RedisCache) {
    let started = Instant::now();
    while let Err(error) = cache.ping().await {
        assert!(
            started.elapsed() < DEADLINE,
            "it should be there by now: {error}"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
