//! Bytes as letters (RFC 4648, section 4).

const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// The bytes in base64, padded.
pub(super) fn encode(bytes: &[u8]) -> String {
    let (threes, rest) = bytes.as_chunks();
    let mut out = vec![b'='; bytes.len().div_ceil(3) * 4];
    let (fours, _) = out.as_chunks_mut();
    for (three, four) in threes.iter().zip(&mut *fours) {
        *four = letters(*three);
    }
    if let (Some(four), false) = (fours.last_mut(), rest.is_empty()) {
        let mut three = [0; 3];
        three[..rest.len()].copy_from_slice(rest);
        four[..=rest.len()].copy_from_slice(&letters(three)[..=rest.len()]);
    }
    String::from_utf8(out).expect("the letters are ASCII")
}

fn letters([first, second, third]: [u8; 3]) -> [u8; 4] {
    let bits = u32::from(first) << 16 | u32::from(second) << 8 | u32::from(third);
    [18, 12, 6, 0].map(|shift| LETTERS[(bits >> shift & 63) as usize])
}

#[cfg(test)]
mod tests {
    use super::encode;

    /// The examples of the RFC, section 10.
    #[test]
    fn the_examples_of_the_standard() {
        let examples = [
            ("", ""),
            ("f", "Zg=="),
            ("fo", "Zm8="),
            ("foo", "Zm9v"),
            ("foob", "Zm9vYg=="),
            ("fooba", "Zm9vYmE="),
            ("foobar", "Zm9vYmFy"),
        ];
        for (plain, letters) in examples {
            assert_eq!(encode(plain.as_bytes()), letters);
        }
        assert_eq!(encode(&[0xfb, 0xff]), "+/8=");
    }
}
