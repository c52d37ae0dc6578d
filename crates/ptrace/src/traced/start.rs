//! From the launcher to the first instruction of the program.

use super::clock::{self, Clock};
use super::descriptors::{Descriptors, Target};
use super::group::Stop;
use super::input::Input;
use super::network::Network;
use super::places::Places;
use super::private::Private;
use super::process::Process;
use super::thread::{Resume, SYSCALL, State, Thread, Wait};
use super::{Group, Tracer, affinity, calls, signals, vdso, watchdog};
use crate::folder::RUN;
use crate::launch::TRACED;
use crate::output::Output;
use crate::{Folder, Launch, Machine, Program, Trouble};
use nix::errno::Errno;
use nix::libc::{self, user_regs_struct as Registers};
use nix::sys::personality::{self, Persona};
use nix::sys::ptrace::{self, Options};
use nix::sys::signal::{Signal, raise};
use nix::unistd::Pid;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};
use rustix::fs::fstat;
use rustix::process::{TimeStampCounterReadability, set_time_stamp_counter_readability};
use seccompiler::{BpfProgram, SeccompAction, SeccompFilter, TargetArch};
use std::fs::File;
use std::io;
use std::os::fd::AsFd;
use std::os::unix::process::CommandExt;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

/// The name of [`Machine::LOG_FILE`] within its folder.
const LOG_FILE: &str = "faultlab.log";

const OPTIONS: Options = Options::PTRACE_O_EXITKILL
    .union(Options::PTRACE_O_TRACESECCOMP)
    .union(Options::PTRACE_O_TRACESYSGOOD)
    .union(Options::PTRACE_O_TRACEEXEC)
    .union(Options::PTRACE_O_TRACECLONE)
    .union(Options::PTRACE_O_TRACEFORK)
    .union(Options::PTRACE_O_TRACEVFORK);

/// The launcher's part: it submits to its parent's tracing.
pub(crate) fn submit(host: i32) -> io::Result<()> {
    nix::sys::prctl::set_pdeathsig(Signal::SIGKILL)?;
    // If the host was killed before that, the launcher would wait for ever for its new parent.
    if Pid::parent().as_raw() != host {
        return Err(Errno::ESRCH.into());
    }
    // Containers may refuse this. The tracer sees that and warns.
    let _ = personality::set(Persona::ADDR_NO_RANDOMIZE);
    calls::fix_limits();
    rustix::process::umask(rustix::fs::Mode::from_raw_mode(0o022));
    ptrace::traceme()?;
    raise(Signal::SIGSTOP)?;
    let filter = calls::rules()
        .and_then(|rules| SeccompFilter::new(rules, SeccompAction::Trace(0), SeccompAction::Allow, TargetArch::x86_64));
    let program = filter.and_then(BpfProgram::try_from).map_err(io::Error::other)?;
    set_time_stamp_counter_readability(TimeStampCounterReadability::RaiseSIGSEGV)?;
    seccompiler::apply_filter(&program).map_err(io::Error::other)
}

/// Starts a program on a machine in simulated time. The seed decides its random bytes and the order of its threads.
///
/// Linux accepts a tracer's requests from one thread only, so the thread that calls this must make all steps.
pub fn simulated_on(
    machine: &Machine,
    launch: &Launch,
    folder: &Folder,
    seed: u64,
) -> Result<Box<dyn Program>, Trouble> {
    let (watch, core) = (watchdog::Watch::new(), affinity::pin());
    calls::raise_own_file_limit();
    let places = Places::new(folder, machine.has_disk);
    places.backdate();
    let (reader, writer) = io::pipe()?;
    let mut command = launch.prepare(TRACED, folder)?;
    if let Some((user, group)) = folder.owner {
        command.uid(user).gid(group);
    }
    let mut child = command.stdin(reader.try_clone()?).stderr(Stdio::piped()).process_group(0).spawn()?;
    let mut group = Group::new(Pid::from_raw(child.id() as i32));
    if !matches!(group.wait()?, (_, Stop::Signal(_))) {
        let reason = io::read_to_string(child.stderr.take().expect("it is piped"))?;
        return Err(Trouble::NotTraced(reason.trim().into()));
    }
    ptrace::setoptions(group.0, OPTIONS)?;
    let mut entropy = ChaCha8Rng::seed_from_u64(seed);
    let private = Private::new()?;
    let mut tracer = Tracer {
        threads: vec![Thread::new(group.0, group.0)?],
        ids: vec![group.0],
        processes: [(group.0, Process::first(machine))].into(),
        signalled: Vec::new(),
        stopped: Vec::new(),
        terminated: Vec::new(),
        ending: None,
        unmet_need: None,
        group,
        mapped_to_read: Default::default(),
        newborn: Vec::new(),
        is_launched: false,
        files_changed: false,
        clock: Clock::new(&private, entropy.next_u64())?,
        schedule: ChaCha8Rng::from_rng(&mut entropy),
        entropy,
        machine: machine.clone(),
        descriptors: standard_streams(machine, folder, &child, &reader)?,
        input: Input::new(reader, writer)?,
        network: Network::new(machine, &private, seed)?,
        abstract_names: Vec::new(),
        has_unix_timeouts: false,
        has_file_owners: false,
        may_kill: false,
        segments: Vec::new(),
        timers: Vec::new(),
        places,
        journal: folder.journal.clone(),
        is_disk_full: false,
        suspended_since: None,
        events: Vec::new(),
        must_yield: false,
        must_switch: false,
        busy_for: Duration::ZERO,
        private,
        output: Output::new(launch.limits),
        pipelines: Default::default(),
        unfinished_lines: Default::default(),
        scanned: Default::default(),
        reported: Vec::new(),
        step_begun: Instant::now(),
        watch,
        _child: child,
        _core: core,
    };
    tracer.run(0).map_err(|trouble| tracer.output.step.log.pop().map_or(trouble, Trouble::NotRun))?;
    tracer.wake(1, Resume::Continue, |_, _| true);
    Ok(Box::new(tracer))
}

fn standard_streams(
    machine: &Machine,
    folder: &Folder,
    child: &Child,
    input: &io::PipeReader,
) -> io::Result<Descriptors> {
    let (output, log) = child.stdout.as_ref().zip(child.stderr.as_ref()).expect("they are piped");
    let mut descriptors = Descriptors::default();
    descriptors.add(&fstat(input)?, Target::Input);
    descriptors.add(&fstat(output)?, if machine.logs_output { Target::Log } else { Target::Output });
    descriptors.add(&fstat(log)?, Target::Log);
    let path = folder.root().join(RUN).join(LOG_FILE);
    // An earlier program may have left a link to a file outside in its place.
    let _ = std::fs::remove_file(&path);
    let log_file = File::create_new(path)?;
    descriptors.add(&fstat(&log_file)?, Target::Log);
    // A program under another user may open its streams again, as `/dev/stderr`.
    for stream in [log_file.as_fd(), output.as_fd(), log.as_fd(), input.as_fd()] {
        rustix::fs::fchmod(stream, rustix::fs::Mode::from_raw_mode(0o666))?;
    }
    Ok(descriptors)
}

impl Tracer {
    /// Gives a program that was just executed the simulated clock and its first random bytes.
    pub(super) fn equip(&mut self, thread: &Thread) -> Result<State, Trouble> {
        self.map_clock(thread)?;
        let mut entry = auxiliary_vector(thread)?;
        while let [kind @ (1..), value] = thread.read_words(entry)? {
            match kind {
                libc::AT_SYSINFO_EHDR => thread.write_words(entry, [kind, vdso::CODE])?,
                libc::AT_RANDOM => thread.write_words(value, [self.entropy.next_u64(), self.entropy.next_u64()])?,
                _ => {}
            }
            entry += 16;
        }
        if std::mem::replace(&mut self.is_launched, true) {
            return Ok(State::Ready(Resume::Continue));
        }
        if thread.fact("personality", "", 16).is_some_and(|flags| flags & libc::ADDR_NO_RANDOMIZE as u64 == 0) {
            self.escaped(
                "has random addresses, which this system does not let it turn off and which Node.js depends on",
            );
        }
        // The program must not run before the first step has set its clocks.
        Ok(State::Parked(Wait::Time))
    }

    /// Lets the thread map the vDSO and the clock's file, with a `syscall` in place of its first instruction.
    fn map_clock(&self, thread: &Thread) -> nix::Result<()> {
        let entry = thread.registers.rip as ptrace::AddressType;
        let instruction = ptrace::read(thread.id, entry)?;
        ptrace::write(thread.id, entry, u16::from_le_bytes(SYSCALL).into())?;
        let (path, place) = (self.private.path(clock::FILE) + "\0", thread.registers.rsp - 128);
        thread.write(place, path.as_bytes())?;
        let file = inject(thread, libc::SYS_open, [place, libc::O_RDWR as u64, 0, 0, 0, 0])?;
        // The path differs from run to run.
        thread.write(place, &vec![0; path.len()])?;
        let writable = (libc::PROT_READ | libc::PROT_WRITE) as u64;
        let shared = (libc::MAP_FIXED | libc::MAP_SHARED) as u64;
        inject(thread, libc::SYS_mmap, [vdso::DATA, vdso::PAGE, writable, shared, file, 0])?;
        // The code is no part of that file, because a folder for temporary files may forbid execution.
        let private = (libc::MAP_FIXED | libc::MAP_PRIVATE | libc::MAP_ANONYMOUS) as u64;
        inject(thread, libc::SYS_mmap, [vdso::CODE, vdso::PAGE, writable, private, u64::MAX, 0])?;
        thread.write(vdso::CODE, &vdso::image())?;
        let executable = (libc::PROT_READ | libc::PROT_EXEC) as u64;
        inject(thread, libc::SYS_mprotect, [vdso::CODE, vdso::PAGE, executable, 0, 0, 0])?;
        inject(thread, libc::SYS_close, [file, 0, 0, 0, 0, 0])?;
        if !self.is_launched {
            // A program would inherit the signals that the shell ignores, and the files that it has open.
            let _ = inject(thread, libc::SYS_close_range, [3, u32::MAX.into(), 0, 0, 0, 0]);
            let [ignored] = thread.signal_sets(["SigIgn:"]);
            for signal in (1..=64).filter(|signal| ignored & signals::bit(*signal) != 0) {
                // Zeros are the default action.
                inject(thread, libc::SYS_rt_sigaction, [signal as u64, vdso::ZEROS, 0, 8, 0, 0])?;
            }
        }
        ptrace::write(thread.id, entry, instruction)?;
        ptrace::setregs(thread.id, Registers { rax: 0, ..thread.registers })
    }
}

/// Makes a system call in a thread that stands before a `syscall` instruction.
fn inject(thread: &Thread, call: i64, arguments: [u64; 6]) -> nix::Result<u64> {
    let mut now = thread.registers;
    loop {
        // The first step only finishes `execve`, whose result overwrites the number of the call.
        if now.rip == thread.registers.rip {
            ptrace::setregs(thread.id, Registers { rax: call as u64, ..thread.with(arguments) })?;
        }
        ptrace::step(thread.id, None)?;
        now = thread.stopped()?;
        // While the filter holds a call, its result reads as ENOSYS.
        let result = now.rax as i64;
        if now.rip != thread.registers.rip && result != -i64::from(libc::ENOSYS) {
            return u64::try_from(result).map_err(|_| Errno::from_raw(-result as i32));
        }
    }
}

/// The address of what the kernel tells a new program. It lies on the stack, behind the arguments and the environment.
fn auxiliary_vector(thread: &Thread) -> nix::Result<u64> {
    let [arguments] = thread.read_words(thread.registers.rsp)?;
    let mut variable = thread.registers.rsp + 8 * (arguments + 2);
    while thread.read_words(variable)? != [0] {
        variable += 8;
    }
    Ok(variable + 8)
}
