//! What Parlor offers only on Unix.

use std::fmt;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnixFeature {
    Kafka,
    Lessons,
    Service,
}

impl UnixFeature {
    /// # Errors
    /// Fails on Windows, and says what to do instead.
    pub fn require(self) -> Result<(), NotOnWindows> {
        if cfg!(windows) {
            Err(NotOnWindows(self))
        } else {
            Ok(())
        }
    }
}

#[derive(Debug)]
pub struct NotOnWindows(UnixFeature);

impl fmt::Display for NotOnWindows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.0 {
            UnixFeature::Kafka => {
                "Parlor for Windows can't use Kafka: use RabbitMQ (--bus amqp://HOST), or run Parlor for Linux in WSL \
                 or a container"
            }
            UnixFeature::Lessons => {
                "Parlor for Windows has no lessons, because they need a Unix shell: run Parlor for Linux in WSL"
            }
            UnixFeature::Service => {
                "Parlor for Windows can't describe a service: to start it when you sign in, put a shortcut to \
                 parlor.exe into the folder shell:startup"
            }
        })
    }
}

impl std::error::Error for NotOnWindows {}
