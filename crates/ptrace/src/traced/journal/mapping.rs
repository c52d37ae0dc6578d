//! Writes through shared mappings. They need no system call, so the journal finds them by comparing the file with a copy.

use super::{Edit, FileId, Journal};
use std::collections::btree_map::{BTreeMap, Entry};
use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;

/// The kernel writes mapped files back in pieces of this size, and in any order.
const PAGE: usize = 4_096;

#[derive(Debug)]
pub(super) struct Mapping {
    file: File,
    name: String,
    /// The file as the journal knows it.
    copy: Pages,
}

/// The pages of a file by their offsets. Mapped files are often large and nearly empty, so holes are left out.
type Pages = BTreeMap<u64, Vec<u8>>;

impl Mapping {
    fn contents(&self) -> io::Result<Pages> {
        let size = self.file.metadata()?.size();
        let mut pages = Pages::new();
        for data in super::extents(&self.file, 0)? {
            let start = data.start - data.start % PAGE as u64;
            let mut bytes = vec![0; (data.end.next_multiple_of(PAGE as u64).min(size) - start) as usize];
            self.file.read_exact_at(&mut bytes, start)?;
            pages.extend((start..).step_by(PAGE).zip(bytes.chunks(PAGE).map(Vec::from)));
        }
        Ok(pages)
    }

    /// Takes over a change that the journal knows already.
    pub(super) fn refresh(&mut self) -> io::Result<()> {
        self.copy = self.contents()?;
        Ok(())
    }
}

impl Journal {
    /// Watches a file that the program maps for writing.
    pub(in crate::traced) fn watch(&mut self, path: &Path, name: String) -> io::Result<()> {
        let file = super::open(path)?;
        let id = self.id(file.metadata()?.ino());
        if let Entry::Vacant(entry) = self.mappings.entry(id) {
            let mut mapping = Mapping { file, name, copy: Pages::new() };
            mapping.refresh()?;
            entry.insert(mapping);
        }
        Ok(())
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
            for (page, new) in now.iter().filter(|(page, new)| mapping.copy.get(page) != Some(new)) {
                let old = mapping.copy.get(page).map_or(&[0; PAGE][..], Vec::as_slice);
                let differences = || old.iter().zip(new).map(|(old, new)| old != new);
                let Some(first) = differences().position(|differs| differs) else { continue };
                let last = differences().rposition(|differs| differs).unwrap_or(first);
                let offset = page + first as u64;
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
