//! A shared library whose functions read the simulated clock: `clock_gettime`, `gettimeofday` and `time`.
//!
//! Linux gives each program such a library, the vDSO, so that reading the time needs no system call. This one takes its place.
//! Without it most stops of a traced program would be readings of the clock. Runtimes make system calls for the functions that it
//! lacks. The image is built here, field by field as `elf(5)` describes it, so the build needs no C compiler.

pub(super) const PAGE: u64 = 4_096;

/// Where a program has the library, and where it has the page of the clock.
pub(super) const CODE: u64 = 0x6000_0000_0000;
pub(super) const DATA: u64 = CODE + PAGE;

/// Places in the page of the clock for the arguments of probes: one that is always zero, and one to write to.
pub(super) const ZEROS: u64 = DATA + 0x100;
pub(super) const SCRATCH: u64 = DATA + 0x200;

/// Two more places, for paths that the tracer has translated.
pub(super) const PATHS: [u64; 2] = [DATA + 0x400, DATA + 0x400 + LONGEST_PATH as u64];
pub(super) const LONGEST_PATH: usize = 0x600;

/// Where the library has a `syscall` instruction for the tracer.
pub(super) const SYSTEM_CALL: u64 = CODE + 0x500;

/// How many of Linux's clocks are told apart.
pub(super) const CLOCKS: usize = 16;

/// Reading the clock takes so many nanoseconds, so a loop that waits for a moment reaches it.
pub(super) const READING: u32 = 1_000;

// Where the parts of the image begin.
const SEGMENTS: u64 = 0x40;
const DYNAMIC: u64 = 0x100;
const HASH: u64 = 0x200;
const SYMBOLS: u64 = 0x240;
const SYMBOL_VERSIONS: u64 = 0x2a0;
const VERSIONS: u64 = 0x2c0;
const STRINGS: u64 = 0x300;
const FUNCTIONS: [u64; 3] = [0x400, 0x450, 0x4a0];

const NAMES: &[u8] = b"\0LINUX_2.6\0linux-vdso.so.1\0__vdso_clock_gettime\0__vdso_gettimeofday\0__vdso_time\0";
const VERSION_NAME: u64 = 1;
const LIBRARY_NAME: u64 = 11;
const FUNCTION_NAMES: [u64; 3] = [27, 48, 68];

/// The ELF hash of `LINUX_2.6`.
const VERSION_HASH: u64 = 0x03ae_75f6;

/// The beginning of the function at this place. It leaves the seconds in `rax` and the nanoseconds in `rdx`.
#[rustfmt::skip]
fn reading(place: u64, add_offset: &[u8]) -> Vec<u8> {
    let to_data = (PAGE - place - 7) as u32;
    [
        &[0x48, 0x8d, 0x0d][..], &to_data.to_le_bytes(), // lea rcx, [DATA]
        &[0x48, 0x81, 0x01], &READING.to_le_bytes(),     // add qword [rcx], READING
        &[0x48, 0x8b, 0x01],                             // mov rax, [rcx]
        add_offset,
        &[0x31, 0xd2],                                   // xor edx, edx
        &[0xb9], &1_000_000_000_u32.to_le_bytes(),       // mov ecx, 1000000000
        &[0x48, 0xf7, 0xf1],                             // div rcx
    ]
    .concat()
}

/// `clock_gettime(edi: clock, rsi: *timespec)`, `gettimeofday(rdi: *timeval, rsi: *timezone)` and `time(rdi: *time_t)`.
#[rustfmt::skip]
fn functions() -> [Vec<u8>; 3] {
    let any_clock = [
        0x83, 0xe7, CLOCKS as u8 - 1,                    // and edi, CLOCKS - 1
        0x48, 0x03, 0x44, 0xf9, 0x08,                    // add rax, [rcx + 8 * rdi + 8]
    ];
    let wall_clock = [0x48, 0x03, 0x41, 0x08];           // add rax, [rcx + 8]
    let clock_gettime = [
        &reading(FUNCTIONS[0], &any_clock)[..],
        &[0x48, 0x89, 0x06],                             // mov [rsi], rax
        &[0x48, 0x89, 0x56, 0x08],                       // mov [rsi + 8], rdx
        &[0x31, 0xc0],                                   // xor eax, eax
        &[0xc3],                                         // ret
    ];
    let gettimeofday = [
        &reading(FUNCTIONS[1], &wall_clock)[..],
        &[0x48, 0x85, 0xff, 0x74, 18],                   // if rdi != 0:
        &[0x48, 0x89, 0x07],                             //   mov [rdi], rax
        &[0x89, 0xd0],                                   //   mov eax, edx
        &[0x31, 0xd2],                                   //   xor edx, edx
        &[0xb9], &1_000_u32.to_le_bytes(),               //   mov ecx, 1000
        &[0xf7, 0xf1],                                   //   div ecx
        &[0x48, 0x89, 0x47, 0x08],                       //   mov [rdi + 8], rax
        &[0x31, 0xc0],                                   // xor eax, eax
        &[0x48, 0x85, 0xf6, 0x74, 3],                    // if rsi != 0:
        &[0x48, 0x89, 0x06],                             //   mov [rsi], rax
        &[0xc3],                                         // ret
    ];
    let time = [
        &reading(FUNCTIONS[2], &wall_clock)[..],
        &[0x48, 0x85, 0xff, 0x74, 3],                    // if rdi != 0:
        &[0x48, 0x89, 0x07],                             //   mov [rdi], rax
        &[0xc3],                                         // ret
    ];
    [clock_gettime.concat(), gettimeofday.concat(), time.concat()]
}

/// A struct whose fields have these sizes in bytes and these values.
fn record<const N: usize>(sizes: [usize; N], values: [u64; N]) -> Vec<u8> {
    values.into_iter().zip(sizes).flat_map(|(value, size)| value.to_le_bytes().into_iter().take(size)).collect()
}

fn dynamic_section() -> Vec<u8> {
    let entries = [
        [4, HASH],                      // DT_HASH
        [5, STRINGS],                   // DT_STRTAB
        [6, SYMBOLS],                   // DT_SYMTAB
        [10, NAMES.len() as u64],       // DT_STRSZ
        [11, 24],                       // DT_SYMENT
        [14, LIBRARY_NAME],             // DT_SONAME
        [0x6fff_fff0, SYMBOL_VERSIONS], // DT_VERSYM
        [0x6fff_fffc, VERSIONS],        // DT_VERDEF
        [0x6fff_fffd, 1],               // DT_VERDEFNUM
        [0, 0],                         // DT_NULL
    ];
    entries.map(|entry| record([8, 8], entry)).concat()
}

/// The library as a file.
pub(super) fn image() -> Vec<u8> {
    let (functions, dynamic) = (functions(), dynamic_section());
    let symbol = |index: usize| {
        let size = functions[index].len() as u64;
        record([4, 1, 1, 2, 8, 8], [FUNCTION_NAMES[index], 0x12, 0, 1, FUNCTIONS[index], size])
    };
    let segment =
        |kind, access, at, size, align| record([4, 4, 8, 8, 8, 8, 8, 8], [kind, access, at, at, at, size, size, align]);
    let parts = [
        // 64 bits, little-endian; a shared object for x86-64 with two segments and no sections.
        (0, b"\x7fELF\x02\x01\x01".to_vec()),
        (16, record([2, 2, 4, 8, 8, 8, 4, 2, 2, 2, 2], [3, 62, 1, 0, SEGMENTS, 0, 0, 64, 56, 2, 64])),
        // PT_LOAD to read and execute, PT_DYNAMIC to read.
        (SEGMENTS, [segment(1, 5, 0, PAGE, PAGE), segment(2, 4, DYNAMIC, dynamic.len() as u64, 8)].concat()),
        (DYNAMIC, dynamic),
        // One bucket and four symbols. The bucket leads to symbol 1, and each symbol to the next.
        (HASH, record([4; 7], [1, 4, 1, 0, 2, 3, 0])),
        // Symbol 0 is empty. The others are global functions of version 2, which is defined next.
        (SYMBOLS + 24, [0, 1, 2].map(symbol).concat()),
        (SYMBOL_VERSIONS, record([2; 4], [0, 2, 2, 2])),
        (VERSIONS, record([2, 2, 2, 2, 4, 4, 4, 4], [1, 0, 2, 1, VERSION_HASH, 20, 0, VERSION_NAME])),
        (STRINGS, NAMES.to_vec()),
    ];
    let code = FUNCTIONS.into_iter().zip(functions).chain([(SYSTEM_CALL - CODE, super::thread::SYSCALL.to_vec())]);
    let mut image = Vec::new();
    for (place, bytes) in parts.into_iter().chain(code) {
        image.resize(place as usize, 0);
        image.extend(bytes);
    }
    image
}
