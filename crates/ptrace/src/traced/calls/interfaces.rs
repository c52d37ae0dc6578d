//! The network interfaces of a machine, `lo` and `eth0`, as `rtnetlink(7)` and `netdevice(7)` show them.

use super::{Answer, addresses, returns};
use crate::traced::Tracer;
use crate::traced::network::UNBOUND;
use crate::traced::thread::Thread;
use nix::errno::Errno;
use nix::libc::*;
use std::net::{Ipv4Addr, SocketAddrV4};

/// Both networks have addresses with a prefix of so many bits.
const PREFIX: u8 = 8;
const NETMASK: Ipv4Addr = Ipv4Addr::new(255, 0, 0, 0);

struct Interface {
    index: u32,
    name: &'static str,
    address: Ipv4Addr,
    flags: i32,
    kind: u16,
    mtu: u32,
}

fn interfaces(address: Ipv4Addr) -> [Interface; 2] {
    let up = IFF_UP | IFF_RUNNING;
    let local = Ipv4Addr::LOCALHOST;
    [
        Interface {
            index: 1,
            name: "lo",
            address: local,
            flags: up | IFF_LOOPBACK,
            kind: ARPHRD_LOOPBACK,
            mtu: 65_536,
        },
        Interface { index: 2, name: "eth0", address, flags: up | IFF_BROADCAST, kind: ARPHRD_ETHER, mtu: 1_500 },
    ]
}

impl Interface {
    fn hardware_address(&self) -> Vec<u8> {
        if self.kind == ARPHRD_LOOPBACK { vec![0; 6] } else { [&[2, 0][..], &self.address.octets()].concat() }
    }

    fn label(&self) -> Vec<u8> {
        [self.name.as_bytes(), &[0]].concat()
    }

    /// The body of `RTM_NEWLINK`.
    fn link(&self) -> Vec<u8> {
        let fields = [u32::from(self.kind) << 16, self.index, self.flags as u32, 0];
        let mut body = fields.map(u32::to_le_bytes).concat();
        body.extend(attribute(IFLA_IFNAME, &self.label()));
        body.extend(attribute(IFLA_MTU, &self.mtu.to_le_bytes()));
        body.extend(attribute(IFLA_ADDRESS, &self.hardware_address()));
        body
    }

    /// The body of `RTM_NEWADDR`.
    fn network_address(&self) -> Vec<u8> {
        let scope = if self.kind == ARPHRD_LOOPBACK { RT_SCOPE_HOST } else { RT_SCOPE_UNIVERSE };
        let mut body = [[AF_INET as u8, PREFIX, IFA_F_PERMANENT as u8, scope], self.index.to_le_bytes()].concat();
        body.extend(attribute(IFA_ADDRESS, &self.address.octets()));
        body.extend(attribute(IFA_LOCAL, &self.address.octets()));
        body.extend(attribute(IFA_LABEL, &self.label()));
        body
    }

    /// The `ifreq` that answers a request about it.
    fn answer(&self, request: c_ulong) -> nix::Result<Vec<u8>> {
        let encode = |address| addresses::encode(SocketAddrV4::new(address, 0));
        let mut answer = self.label();
        answer.resize(IFNAMSIZ, 0);
        answer.extend(match request {
            SIOCGIFINDEX | SIOCGIFNAME => self.index.to_le_bytes().into(),
            SIOCGIFFLAGS => self.flags.to_le_bytes().into(),
            SIOCGIFMTU => self.mtu.to_le_bytes().into(),
            SIOCGIFADDR | SIOCGIFCONF => encode(self.address),
            SIOCGIFNETMASK => encode(NETMASK),
            SIOCGIFBRDADDR => encode(self.address | !NETMASK),
            SIOCGIFHWADDR => [&self.kind.to_le_bytes()[..], &self.hardware_address()].concat(),
            _ => return Err(Errno::ENOTTY),
        });
        answer.resize(size_of::<ifreq>(), 0);
        Ok(answer)
    }
}

fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    let mut bytes = [&(4 + value.len() as u16).to_le_bytes(), &kind.to_le_bytes(), value].concat();
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}

/// The address of a netlink socket with this port. The kernel has 0.
pub(super) fn netlink_address(port: usize) -> Vec<u8> {
    [AF_NETLINK as u32, port as u32, 0].map(u32::to_le_bytes).concat()
}

/// Answers a request on a netlink socket. Lists of other things, such as routes, are empty.
pub(super) fn request(tracer: &mut Tracer, socket: usize, request: &[u8]) -> Answer {
    let &[_, [kind, _, _, _], sequence, _] = request.as_chunks().0.first_chunk().ok_or(Errno::EINVAL)?;
    let message = |kind: u16, body: Vec<u8>| {
        let header = [16 + body.len() as u32, u32::from(kind) | (NLM_F_MULTI as u32) << 16];
        [header.map(u32::to_le_bytes).as_flattened(), &sequence, &(socket as u32 + 1).to_le_bytes(), &body].concat()
    };
    let mut answer = Vec::new();
    for interface in interfaces(tracer.machine.address) {
        match kind.into() {
            RTM_GETLINK => answer.extend(message(RTM_NEWLINK, interface.link())),
            RTM_GETADDR if request.get(16) != Some(&(AF_INET6 as u8)) => {
                answer.extend(message(RTM_NEWADDR, interface.network_address()));
            }
            _ => {}
        }
    }
    answer.extend(message(NLMSG_DONE as u16, vec![0; 4]));
    tracer.network.queue_datagram(socket, UNBOUND, answer.into(), &tracer.private);
    returns(request.len() as i64)
}

/// The requests of `ioctl` that read. None reaches the kernel, where root could change the real interfaces.
pub(super) fn ioctl(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, request, place, ..] = thread.arguments();
    let request = c_ulong::from(request as u32);
    let all = interfaces(tracer.machine.address);
    // This refuses other requests before their argument is read.
    all[0].answer(request)?;
    if request == SIOCGIFCONF {
        let [room, buffer] = thread.read_words(place)?;
        let count = if buffer == 0 { all.len() } else { room as u32 as usize / size_of::<ifreq>() };
        let list: Vec<u8> = all.iter().take(count).flat_map(|interface| interface.answer(request)).flatten().collect();
        if buffer != 0 {
            thread.write(buffer, &list)?;
        }
        thread.write(place, &(list.len() as u32).to_le_bytes())?;
        return returns(0);
    }
    let name = thread.read(place, IFNAMSIZ)?;
    let index = thread.read_int(place + IFNAMSIZ as u64)? as u32;
    let is_meant =
        |it: &&Interface| if request == SIOCGIFNAME { it.index == index } else { name.starts_with(&it.label()) };
    thread.write(place, &all.iter().find(is_meant).ok_or(Errno::ENODEV)?.answer(request)?)?;
    returns(0)
}
