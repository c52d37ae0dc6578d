//! Subsets: a client keeps connections to some instances of a large service, not to all.
//!
//! A thousand clients with connections to a thousand servers make a million connections, and health checks for each.
//! Some dozens for each client are enough, if the subsets together use all servers alike. There are two ways to choose
//! them, and each has its price:
//!
//! | | clients of each server | when a server comes or goes |
//! |---|---|---|
//! | [`even`] | exactly equal | nearly all subsets change |
//! | [`steady`] | equal but for chance | each subset changes by one server at most |

use super::hashing::Rendezvous;
use faultlab_core::engine::random::Draws;

/// The subset of one `client`, where clients are numbered from zero: the method of Google's book on site reliability,
/// chapter "Load Balancing in the Datacenter".
///
/// Clients form rounds. Each round shuffles the servers in its own way and deals them out, so within a round no server
/// has two clients. If `size` does not divide the number of servers, some are left over in each round, different ones
/// each time.
///
/// ```
/// use faultlab_policy::calling::subset;
///
/// let mut clients = [0; 12];
/// for client in 0..30 {
///     subset::even(12, client, 4).into_iter().for_each(|server| clients[server as usize] += 1);
/// }
/// assert_eq!(clients, [10; 12]); // 30 clients with 4 servers each
/// ```
pub fn even(servers: u32, client: u32, size: u32) -> Vec<u32> {
    let size = size.clamp(1, servers.max(1));
    let clients_in_a_round = (servers / size).max(1);
    let (round, place) = (client / clients_in_a_round, client % clients_in_a_round);
    let mut shuffled: Vec<u32> = (0..servers).collect();
    for last in (1..shuffled.len()).rev() {
        shuffled.swap(last, Draws::of(round.into(), last as u64).below(last as u64 + 1) as usize);
    }
    shuffled.into_iter().skip((place * size) as usize).take(size as usize).collect()
}

/// The subset of one `client`, which may be any number: the `size` servers that rank first for it by [rendezvous
/// hashing](Rendezvous).
///
/// ```
/// use faultlab_policy::calling::subset;
///
/// let before = subset::steady(0..100, 7, 20);
/// let after = subset::steady(0..101, 7, 20);
/// assert!(before.iter().filter(|server| !after.contains(server)).count() <= 1);
/// ```
pub fn steady(servers: impl IntoIterator<Item = u32>, client: u64, size: u32) -> Vec<u32> {
    let mut ranks = Rendezvous::default();
    servers.into_iter().for_each(|server| ranks.insert(server, 1));
    let mut subset = ranks.ranked(client);
    subset.truncate(size as usize);
    subset
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn googles_subsets_are_even() {
        // The example of the book: 300 clients with 10 of 300 servers each.
        let mut clients = [0_u32; 300];
        (0..300).flat_map(|client| even(300, client, 10)).for_each(|server| clients[server as usize] += 1);
        assert_eq!(clients, [10; 300]);
        // 32 does not divide 300, so 12 are left over in each round.
        let mut clients = [0_u32; 300];
        (0..900).flat_map(|client| even(300, client, 32)).for_each(|server| clients[server as usize] += 1);
        assert!(clients.iter().all(|clients| (85..=100).contains(clients)), "{clients:?}");
    }

    #[test]
    fn steady_subsets_change_only_with_their_servers() {
        let mut clients = [0_u32; 50];
        for client in 0..400 {
            let before = steady(0..50, client, 10);
            let after = steady((0..50).filter(|server| *server != 7), client, 10);
            let lost: Vec<&u32> = before.iter().filter(|server| !after.contains(server)).collect();
            assert_eq!(lost, if before.contains(&7) { vec![&7] } else { vec![] });
            before.into_iter().for_each(|server| clients[server as usize] += 1);
        }
        assert!(clients.iter().all(|clients| clients.abs_diff(80) < 32), "{clients:?}");
    }

    #[test]
    fn odd_sizes_are_cut_to_what_there_is() {
        assert_eq!(even(0, 3, 5), [0_u32; 0]);
        assert_eq!(even(3, 9, 0).len(), 1);
        let mut all = even(3, u32::MAX, u32::MAX);
        all.sort_unstable();
        assert_eq!(all, [0, 1, 2]);
        assert_eq!(steady([4], 1, 9), [4]);
    }
}
