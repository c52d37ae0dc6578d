//! Writes through shared mappings. They need no system call, so the journal finds them by comparing the file with a copy.

use super::{Edit, FileId, Journal};
use std::collections::btree_map::Entry;
use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;

/// Each sync reads the whole file, which takes too long for a larger one.
const LARGEST: u64 = 256 << 20;

/// The kernel writes mapped files back in pieces of this size, and in any order.
const PAGE: usize = 4_096;

#[derive(Debug)]
pub(super) struct Mapping {
    file: File,
    name: String,
    /// The file as the journal knows it.
    copy: Vec<u8>,
}

impl Mapping {
    fn contents(&self) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; self.file.metadata()?.size().min(LARGEST) as usize];
        self.file.read_exact_at(&mut bytes, 0)?;
        Ok(bytes)
    }

    /// Takes over a change that the journal knows already.
    pub(super) fn refresh(&mut self) -> io::Result<()> {
        self.copy = self.contents()?;
        Ok(())
    }
}

impl Journal {
    /// Watches a file that the program maps for writing. Returns whether it can watch all of it.
    pub(in crate::traced) fn watch(&mut self, path: &Path, name: String) -> io::Result<bool> {
        let file = super::open(path)?;
        let metadata = file.metadata()?;
        let id = self.id(metadata.ino());
        if let Entry::Vacant(entry) = self.mappings.entry(id) {
            let mut mapping = Mapping { file, name, copy: Vec::new() };
            mapping.refresh()?;
            entry.insert(mapping);
        }
        Ok(metadata.size() <= LARGEST)
    }

    /// The id and the name of the file with this inode, if it is watched.
    pub(in crate::traced) fn watched(&self, inode: u64) -> Option<(FileId, String)> {
        let id = self.ids.get(&inode)?;
        Some((*id, self.mappings.get(id)?.name.clone()))
    }

    /// Records what has changed in one mapped file, or in all.
    pub(super) fn notice_mapped_writes(&mut self, only: Option<FileId>) -> io::Result<()> {
        let mut found = Vec::new();
        for (&file, mapping) in self.mappings.iter_mut().filter(|(file, _)| only.is_none_or(|only| only == **file)) {
            let now = mapping.contents()?;
            let size = mapping.file.metadata()?.size();
            let pages = mapping.copy.chunks(PAGE).zip(now.chunks(PAGE)).enumerate();
            for (page, (old, new)) in pages.filter(|(_, (old, new))| old != new) {
                let differences = || old.iter().zip(new).map(|(old, new)| old != new);
                let Some(first) = differences().position(|differs| differs) else { continue };
                let last = differences().rposition(|differs| differs).unwrap_or(first);
                let offset = (page * PAGE + first) as u64;
                let old = old[first..=last].to_vec();
                let length = old.len() as u64;
                let text = format!("write {length} mapped bytes at {offset} of {}", mapping.name);
                found.push((text, Edit::Write { file, offset, length, size, old }));
            }
            mapping.copy = now;
        }
        found.into_iter().for_each(|(text, edit)| self.push(text, edit));
        Ok(())
    }
}
