//! The tests change real files, and note each change as the tracer does.

use super::*;
use crate::{FileSystem, Folder, folder::lock};
use std::fs::OpenOptions;

/// All that a folder contains, as `name=bytes` and `folder/`.
fn contents(folder: &Path) -> String {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        found.push(match fs::read(entry.path()) {
            Ok(bytes) => format!("{name}={}", String::from_utf8(bytes).unwrap().replace('\0', "_")),
            Err(_) => format!("{name}/({})", contents(&entry.path())),
        });
    }
    found.sort();
    found.join(" ")
}

/// Carries out a command such as `write log 2 xy`.
fn carry_out(journal: &mut Journal, folder: &Path, command: &str) -> io::Result<()> {
    let words: Vec<&str> = command.split(' ').collect();
    let path = folder.join(words[1]);
    let open = || OpenOptions::new().write(true).open(&path);
    let old = journal.id_at(&path);
    let edit = match words[..] {
        [verb @ ("create" | "mkdir"), _] => {
            if verb == "create" { fs::write(&path, "") } else { fs::create_dir(&path) }?;
            journal.new_id(path.metadata()?.ino());
            Edit::Names { entries: vec![journal.entry(&path, None)?], kept: None }
        }
        ["write", _, offset, text] => {
            let edit = journal.before_write(&path, offset.parse().unwrap(), text.len() as u64)?;
            open()?.write_all_at(text.as_bytes(), offset.parse().unwrap()).map(|()| edit)?
        }
        ["resize", _, size] => {
            let edit = journal.before_resize(&path, size.parse().unwrap())?;
            open()?.set_len(size.parse().unwrap()).map(|()| edit)?
        }
        ["rename", _, to] => {
            let to = folder.join(to);
            let replaced = journal.id_at(&to);
            let kept = replaced.map(|_| journal.keep(&to)).transpose()?;
            fs::rename(&path, &to)?;
            Edit::Names { entries: vec![journal.entry(&path, old)?, journal.entry(&to, replaced)?], kept }
        }
        ["remove", _] => {
            let kept = Some(journal.keep(&path)?);
            discard(&path);
            Edit::Names { entries: vec![journal.entry(&path, old)?], kept }
        }
        ["map", _, offset, text] => {
            journal.watch(&path, words[1].into())?;
            return open()?.write_all_at(text.as_bytes(), offset.parse().unwrap());
        }
        ["close", _] => return path.metadata().map(|file| journal.close(file.ino())),
        ["wait", seconds] => return journal.advance_to(seconds.parse::<u64>().unwrap() * 1_000_000_000),
        [verb, _] => {
            let sync = journal.begin_sync(old.map_or(Scope::Everything, Scope::File))?;
            match verb {
                "fail" => journal.fail_sync(sync)?,
                "fake" => journal.fake_sync(sync),
                _ => assert!(journal.end_sync(sync)),
            }
            return Ok(());
        }
        _ => panic!("`{command}` is no command"),
    };
    journal.record(command.into(), edit)
}

/// What a power failure leaves after a script. Of the changes that are not durable, those with a `1` in `kept` survive.
fn after(script: &[&str], file_system: FileSystem, kept: &str) -> String {
    let folder = Folder::new().unwrap();
    script.iter().for_each(|command| carry_out(&mut lock(&folder.journal), folder.path(), command).unwrap());
    let survivors = |count| (0..count).map(|index| kept.as_bytes().get(index) == Some(&b'1')).collect();
    folder.lose_power(&PowerFailure::new(file_system, &survivors, kept.ends_with('~'))).unwrap();
    contents(folder.path())
}

#[test]
fn losing_the_last_changes_is_the_same_as_never_making_them() {
    let script = "create log, write log 0 abcdef, write log 4 WXYZ, write log 90 far, resize log 200, resize log 3, \
                  create new, write new 0 v2, rename new log, write log 1 !, mkdir a, rename log a/log, mkdir b, \
                  rename a b, mkdir b/c, rename b/c c, rename b c/b, remove c/b/log, remove c/b, create b, remove c";
    let script: Vec<&str> = script.split(", ").collect();
    for file_system in [FileSystem::Posix, FileSystem::Ext4] {
        for count in 0..script.len() {
            let kept = "1".repeat(count);
            assert_eq!(after(&script, file_system, &kept), after(&script[..count], file_system, &kept), "{count}");
        }
    }
}

#[test]
fn each_file_system_keeps_what_it_promises() {
    for (script, kept, posix, ext4) in [
        ("create new, write new 0 v2, fsync new", "", "old=v1", "new=v2 old=v1"),
        ("create new, write new 0 v2, fsync .", "", "new= old=v1", "new= old=v1"),
        ("create new, write new 0 v2, rename new old, fsync .", "", "old=", "old=v2"),
        ("create new, write new 0 v2, fsync new, rename new old, fsync .", "", "old=v2", "old=v2"),
        ("mkdir a, create a/b, fsync a", "", "old=v1", "a/(b=) old=v1"),
        ("create new, write old 2 ab, fsync new, fsync .", "", "new= old=v1", "new= old=v1"),
        ("create new, remove old", "01", "", "old=v1"),
        ("write old 2 ab, write old 4 cd", "01", "old=v1__cd", "old=v1"),
        ("write old 0 a, write old 1 b", "01", "old=vb", "old=vb"),
        ("write old 2 ab", "~", "old=v1a", "old=v1a"),
        ("create new, fsync ., write new 0 head", "~", "new=he old=v1", "new= old=v1"),
        ("write old 0 ab", "~", "old=a1", "old=v1"),
        ("resize old 0, write old 0 v2", "1", "old=", "old="),
        ("resize old 0, write old 0 v2, close old, fsync .", "1", "old=", "old=v2"),
        ("resize old 0, write old 0 v2, fsync ., close old", "", "old=v1", "old="),
        ("write old 2 ab, close old, fsync .", "", "old=v1", "old=v1"),
        ("write old 2 ab, wait 29, write old 4 cd, wait 30", "", "old=v1ab", "old=v1ab"),
        ("map old 0 a, fsync old, map old 1 b", "", "old=a1", "old=a1"),
        ("write old 2 ab, fail old, fsync old", "1", "old=v1", "old=v1"),
        ("write old 2 ab, fake old", "", "old=v1", "old=v1"),
        ("write old 2 ab, fake old, fsync .", "", "old=v1ab", "old=v1ab"),
    ] {
        let whole: Vec<&str> =
            ["create old", "write old 0 v1", "sync all"].into_iter().chain(script.split(", ")).collect();
        assert_eq!(after(&whole, FileSystem::Posix, kept), posix, "POSIX: {script}");
        assert_eq!(after(&whole, FileSystem::Ext4, kept), ext4, "ext4: {script}");
    }
}

#[test]
fn a_write_through_a_mapping_is_lost_wherever_it_lies_unless_it_is_synced() {
    for offset in [3u64, 3 << 20, 1_000 << 20] {
        let folder = Folder::new().unwrap();
        let (size, second) = (offset + 9_000, offset + 5_000);
        let commands = format!("create a, resize a {size}, map a {offset} kept, sync all, map a {second} lost");
        for command in commands.split(", ") {
            carry_out(&mut lock(&folder.journal), folder.path(), command).unwrap();
        }
        folder.lose_power(&PowerFailure::new(FileSystem::Posix, &|count| vec![false; count], false)).unwrap();
        let at = |offset| read(&folder.path().join("a"), offset, 4).unwrap();
        assert_eq!([at(offset), at(second)], [b"kept", &[0; 4]]);
    }
}
