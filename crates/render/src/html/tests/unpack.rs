//! Reads pages again, for tests.

use flate2::read::ZlibDecoder;
use std::io::Read;

/// The blocks of a page, unpacked.
pub(crate) fn blocks(page: &str) -> Vec<Vec<u8>> {
    let letters = page.split("<script type=\"text/plain\" class=\"run\">").skip(1);
    letters.map(|rest| unpack(rest.split("</script>").next().unwrap())).collect()
}

fn unpack(letters: &str) -> Vec<u8> {
    let value = |letter: u8| match letter {
        b'A'..=b'Z' => letter - b'A',
        b'a'..=b'z' => letter - b'a' + 26,
        b'0'..=b'9' => letter - b'0' + 52,
        b'+' => 62,
        _ => 63,
    };
    let mut bytes = Vec::new();
    for four in letters.trim_end_matches('=').as_bytes().chunks(4) {
        let bits =
            four.iter().fold(0_u32, |bits, letter| bits << 6 | u32::from(value(*letter))) << (6 * (4 - four.len()));
        bytes.extend_from_slice(&bits.to_be_bytes()[1..four.len()]);
    }
    let mut out = Vec::new();
    ZlibDecoder::new(&bytes[..]).read_to_end(&mut out).unwrap();
    out
}

/// The sections of a block.
pub(crate) fn sections(block: &[u8]) -> Vec<&[u8]> {
    let (mut rest, mut found) = (block, Vec::new());
    while !rest.is_empty() {
        let (mut length, mut shift) = (0_usize, 0);
        loop {
            let byte = rest[0];
            rest = &rest[1..];
            length |= usize::from(byte & 0x7f) << shift;
            shift += 7;
            if byte < 0x80 {
                break;
            }
        }
        let (section, after) = rest.split_at(length);
        found.push(section);
        rest = after;
    }
    found
}
