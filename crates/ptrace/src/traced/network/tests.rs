//! Sockets behave as Linux's manual says. The tests play the program, and hold its end of each socket.

use super::*;
use std::io::{ErrorKind, Read};
use std::os::unix::net::UnixStream;

const OWN: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 1);
const PEER: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(10, 0, 0, 2), 6379);

fn network(random: u64) -> (Network, Private) {
    let machine = Machine { address: OWN, ..Machine::default() };
    let private = Private::new().unwrap();
    (Network::new(&machine, &private, random).unwrap(), private)
}

/// Connects socket 0 to the peer, which sends these answers. Returns the program's end too.
fn connected(answers: &[Content]) -> (Network, UnixStream) {
    let (mut network, private) = network(0);
    let program = UnixStream::connect(private.path(DOOR)).unwrap();
    program.set_nonblocking(true).unwrap();
    let socket = network.add(false);
    network.open(socket, PEER).unwrap();
    let local = network.sockets[socket].local;
    network.arrived.extend(answers.iter().map(|answer| Packet::new(PEER, local, answer.clone())));
    network.work(&private).unwrap();
    (network, program)
}

#[test]
fn a_connection_ends_with_the_errors_of_connect_and_tcp() {
    for (answers, error) in [
        (&[Content::Reset][..], Some(Errno::ECONNREFUSED)),
        (&[Content::Timeout], Some(Errno::ETIMEDOUT)),
        (&[Content::Accept, Content::Reset], Some(Errno::ECONNRESET)),
        (&[Content::Accept, Content::Close], None),
    ] {
        assert_eq!(connected(answers).0.sockets[0].error, error, "{answers:?}");
    }
}

#[test]
fn a_reader_gets_all_bytes_and_the_end_only_after_the_peer_has_closed() {
    let data = Content::Data(b"PONG"[..].into());
    for (last, ending) in [(Content::Window(0), Err(ErrorKind::WouldBlock)), (Content::Close, Ok(4))] {
        let (_network, mut program) = connected(&[Content::Accept, data.clone(), last]);
        let mut bytes = Vec::new();
        assert_eq!(program.read_to_end(&mut bytes).map_err(|error| error.kind()), ending);
        assert_eq!(bytes, b"PONG");
    }
}

#[test]
fn a_port_without_a_listener_answers_with_a_reset() {
    let (mut network, private) = network(0);
    let port = SocketAddrV4::new(OWN, 80);
    network.arrived.push_back(Packet::new(PEER, port, Content::Open));
    network.work(&private).unwrap();
    assert_eq!(network.sent, [Packet::new(port, PEER, Content::Reset)]);
}

/// `ip_local_port_range` is 32768 to 60999 by default.
#[test]
fn free_ports_wrap_around_within_the_range_of_linux_and_skip_those_in_use() {
    let (mut network, _) = network(60_997 - 32_768);
    let socket = network.add(false);
    network.sockets[socket].local.set_port(32_768);
    network.bound.push(socket);
    assert_eq!([(); 4].map(|()| network.free_port()), [60_998, 60_999, 32_769, 32_770]);
}

#[test]
fn the_host_learns_each_change_of_keep_alive_and_the_user_timeout_once() {
    use nix::libc::{IPPROTO_TCP, SO_KEEPALIVE, SOL_SOCKET, TCP_KEEPIDLE, TCP_USER_TIMEOUT};
    let (mut network, _program) = connected(&[Content::Accept]);
    for (option, value) in [
        ((IPPROTO_TCP, TCP_KEEPIDLE), 5),
        ((SOL_SOCKET, SO_KEEPALIVE), 1),
        ((SOL_SOCKET, SO_KEEPALIVE), 1),
        ((IPPROTO_TCP, TCP_USER_TIMEOUT), 3),
    ] {
        network.sockets[0].options.insert(option, i32::to_le_bytes(value).into());
        network.report_options(0);
    }
    let options =
        |user_timeout| Content::Options { keep_alive: Some([5_000_000_000, 75_000_000_000, 9]), user_timeout };
    let sent: Vec<Content> = network.sent.into_iter().map(|packet| packet.content).collect();
    assert_eq!(sent, [Content::Open, options(None), options(Some(3_000_000))]);
}

#[test]
fn a_split_packet_arrives_in_two_pieces_and_before_later_ones() {
    let (mut network, mut program) = connected(&[Content::Accept]);
    let private = Private::new().unwrap();
    network.splits = splits::Splits::new(1_000_000, 7);
    let local = network.sockets[0].local;
    let packets = [Content::Data(b"+PONG"[..].into()), Content::Close];
    network.incoming.extend(packets.map(|content| Packet::new(PEER, local, content)));
    let mut bytes = Vec::new();
    network.work(&private).unwrap();
    assert!(program.read_to_end(&mut bytes).is_err() && (1..5).contains(&bytes.len()), "{bytes:?}");
    assert!(network.release());
    network.work(&private).unwrap();
    program.read_to_end(&mut bytes).unwrap();
    assert!(bytes == b"+PONG" && !network.release());
}
