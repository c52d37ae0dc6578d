//! The simulated machine around a program: its place in the network, and what passes between it and its network and disk.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::{Arc, Mutex};

/// The machine on which a program runs in simulated time.
#[derive(Clone, Debug)]
pub struct Machine {
    pub name: String,
    pub address: Ipv4Addr,
    /// All machines that it can reach.
    pub hosts: Vec<(String, Ipv4Addr)>,
    /// Whether its disk is simulated too.
    pub has_disk: bool,
    /// Whether standard output goes to the log, as that of a server does.
    pub logs_output: bool,
    /// Whether a step ends after each line of the log, so that the host can act before the program does anything else.
    pub yields_after_logs: bool,
    /// Whether it fails if a command before a pipe does, as a shell with `pipefail` would.
    pub fails_with_pipelines: bool,
    /// In how many of a million cases a reader gets the bytes of a packet in two pieces.
    pub splits_per_million: u32,
    /// How many process ids count as used. The program gets the next ones.
    pub used_ids: u64,
    /// Names of files. A step reports each when the program first opens a file of that name.
    pub watched_files: Vec<String>,
    /// Words in lower case. A step reports a line that has them all if it is written to a pipe or a file.
    pub watched_words: &'static [&'static str],
    /// A step reports what this finds in the files that the program executes or opens for reading.
    pub scanner: Option<&'static SourceScanner>,
}

/// Searches source code and executables.
#[derive(Debug)]
pub struct SourceScanner {
    pub(crate) find: fn(&[u8]) -> Vec<String>,
    /// Executables are large, and every run starts the same ones.
    pub(crate) executables: Mutex<BTreeMap<FileVersion, Vec<String>>>,
}

/// The device, the inode, and the seconds and nanoseconds of the last change.
type FileVersion = (u64, u64, i64, i64);

impl SourceScanner {
    pub const fn new(find: fn(&[u8]) -> Vec<String>) -> Self {
        Self { find, executables: Mutex::new(BTreeMap::new()) }
    }
}

impl Machine {
    /// What a program writes to this file goes to its log.
    pub const LOG_FILE: &str = "/run/faultlab.log";
}

impl Default for Machine {
    fn default() -> Self {
        Self {
            name: "localhost".into(),
            address: Ipv4Addr::LOCALHOST,
            hosts: Vec::new(),
            has_disk: false,
            logs_output: false,
            yields_after_logs: false,
            fails_with_pipelines: false,
            splits_per_million: 0,
            used_ids: 0,
            watched_files: Vec::new(),
            watched_words: &[],
            scanner: None,
        }
    }
}

/// What reaches a program besides its standard input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    Packet(Packet),
    /// The sync with this number has ended.
    Synced(u64),
    /// The disk says so, and has written nothing. The next real sync makes up for it.
    SyncFaked(u64),
    /// It has failed, and the data that it was to write is gone.
    SyncFailed(u64),
    /// The disk is full from now on, or has room again.
    DiskFull(bool),
    /// The first process gets `SIGTERM`.
    Terminate,
    /// All processes get `SIGKILL`. The step has only the packets that end their connections, and is the last.
    Kill,
    /// No thread runs from now on. The kernel still accepts connections and takes their bytes.
    Suspend,
    Resume,
}

/// What one socket tells another. The host must deliver the packets of a connection once and in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Packet {
    /// The socket that sent it.
    pub from: SocketAddrV4,
    pub to: SocketAddrV4,
    pub content: Content,
}

impl Packet {
    /// A packet between two sockets.
    pub fn new(from: SocketAddrV4, to: SocketAddrV4, content: Content) -> Self {
        Self { from, to, content }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// A connection is to be opened.
    Open,
    /// It is open.
    Accept,
    /// Its next bytes.
    Data(#[serde(serialize_with = "encode", deserialize_with = "decode")] Arc<[u8]>),
    /// The sender has room for so many more bytes.
    Window(u64),
    /// The sender writes no more.
    Close,
    /// The sender has no such connection.
    Reset,
    /// The host has given the connection up. This packet does not cross the network.
    Timeout,
    /// When the host is to give the connection up, from now on. This packet does not cross the network.
    Options {
        /// Keep-alive: the nanoseconds of silence before the first probe, those between two probes, and the number of probes.
        keep_alive: Option<[u64; 3]>,
        /// `TCP_USER_TIMEOUT`: for how many nanoseconds bytes may stay unacknowledged.
        user_timeout: Option<u64>,
    },
    /// A UDP datagram, which belongs to no connection.
    Datagram(#[serde(serialize_with = "encode", deserialize_with = "decode")] Arc<[u8]>),
}

fn encode<S: Serializer>(bytes: &Arc<[u8]>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&STANDARD.encode(bytes))
}

fn decode<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[u8]>, D::Error> {
    STANDARD.decode(String::deserialize(deserializer)?).map(Arc::from).map_err(serde::de::Error::custom)
}

/// What a program asks of its disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiskRequest {
    /// It has changed a file in this way: `rename new to state`. The first word is the system call.
    Change(String),
    /// A thread waits for the end of the sync with this number, which the text describes: `fsync state`.
    SyncOf(u64, String),
    /// The same without a text, as tapes of version 1 have it.
    Sync(u64),
    /// The disk has refused a change, in this way.
    Refused(String),
}
