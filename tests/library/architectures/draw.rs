//! Whole architectures, drawn at random, with what arithmetic says about each.

use faultlab_core::engine::random::{Domain, Stream};
use std::fmt::Write as _;

/// A system whose services call only later ones. Clients ask the first.
#[derive(Clone)]
pub(super) struct Architecture {
    seed: u64,
    pub(super) services: Vec<Service>,
    /// Lines of `[config]` and of `[config.calls]`.
    config: Vec<&'static str>,
    calls: &'static str,
    /// Requests in a second.
    rate: u64,
    pub(super) pace: Pace,
    /// Whether a fifth of the requests goes to an endpoint that takes twice as long, and makes no calls.
    has_report: bool,
    /// The service that the fault strikes, and the lines of the fault.
    pub(super) fault: (usize, String),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Pace {
    Steady,
    Curve,
    /// Each client waits for its answer.
    Closed,
}

/// What the requests of clients mean for a service.
#[derive(Clone, Copy, Default)]
pub(super) struct Demand {
    /// How many requests it must answer for one of a client, at least.
    visits: f64,
    /// Whether each request that makes calls fails without it.
    pub(super) is_always_needed: bool,
    /// Whether any request does.
    pub(super) is_ever_needed: bool,
}

#[derive(Clone)]
pub(super) struct Service {
    pub(super) instances: u64,
    /// How many instances its autoscaler may add.
    pub(super) further: u64,
    workers: u64,
    /// How many requests compute at a time, and the setting that says so.
    cores: Option<(u64, &'static str)>,
    /// The mean time of a request in milliseconds, and the form in which it is written.
    time: (u64, u64),
    others: Vec<&'static str>,
    calls: Vec<Call>,
}

#[derive(Clone, Copy)]
struct Call {
    to: usize,
    percent: u64,
    times: u64,
    way: Way,
}

#[derive(Clone, Copy, PartialEq)]
enum Way {
    Needed,
    Pooled,
    Optional,
    Queued,
    /// Half of the calls go to this other service.
    Or(usize),
}

const CALLS: &[&str] = &[
    "timeout = '1s'",
    "timeout = '2s'\nretries = 2",
    "timeout = '800ms'\nretries = 1\nretry_elsewhere = true\neject = { failures = 3, rest = '2s', most = '50%' }",
    "timeout = '1s'\nretries = 2\nbudget = '20%'\nbreaker = { failures = 5, rest = '1s' }",
    "timeout = '3s'\ndeadline = true\ncancel = true\nbalancer = 'least'",
    "timeout = '1s'\nhedge = '300ms'\nbalancer = 'least-of-two'",
    "timeout = 'none'",
    "profile = 'istio'",
    "profile = 'linkerd'",
    "profile = 'envoy'",
    "profile = 'go-zero'",
    "profile = 'grpc-go'",
];

const CONFIG: &[&str] = &["zones = 2", "machines = 4", "mesh = 'sidecar'", "on_call = {}"];

const OTHERS: &[&str] = &[
    "blocking = false",
    "profile = 'tomcat'",
    "platform = 'kubernetes'\nknown_after = '300ms'",
    "probe = { every = '1s', failures = 2 }",
    "healing = { runbooks = { ill = { when = 'errors > 50%', action = 'restart' } } }",
    "memory = { limit = '100Mi', per_request = '2Mi' }",
    "errors = '0.2%'",
    "cache = '2s'",
    "release = { at = '15s', drain = '1s' }",
    "load = { rate = '1/s', from = '3s', for = '4s', every = '8s' }",
];

const NAMES: [&str; 6] = ["web", "shop", "stock", "mail", "price", "search"];

pub(super) fn name(service: usize) -> &'static str {
    NAMES[service]
}

pub(super) fn index(name: &str) -> Option<usize> {
    NAMES.iter().position(|own| *own == name)
}

impl Architecture {
    pub(super) fn draw(number: u64) -> Self {
        let random = &mut Stream::new(number, Domain::Plan, 0);
        let count = 1 + random.below(NAMES.len() as u64) as usize;
        let mut services: Vec<Service> = (0..count).map(|_| Service::draw(random)).collect();
        for to in 1..count {
            let or = if to + 1 < count { Way::Or(to + 1) } else { Way::Needed };
            let way = random.one_of(&[Way::Needed, Way::Needed, Way::Pooled, Way::Optional, Way::Queued, or]);
            let (percent, times) = random.one_of(&[(100, 1), (100, 1), (100, 1), (40, 1), (100, 2)]);
            services[random.below(to as u64) as usize].calls.push(Call { to, percent, times, way });
            if way == Way::Pooled && random.below(2) == 0 {
                services[to].others.push("idle_timeout = '2s'");
            }
            if random.below(5) == 0 {
                let second = Call { to, percent: 100, times: 1, way: Way::Needed };
                services[random.below(to as u64) as usize].calls.push(second);
            }
        }
        for service in services.iter_mut().filter(|service| service.calls.is_empty()) {
            service.others.retain(|other| !other.starts_with("cache"));
        }
        let last = &mut services[count - 1];
        if last.further == 0 && !last.has("healing") && !last.has("release") && random.below(5) == 0 {
            last.others.push("database = { failover = '1s' }");
        }
        let config = CONFIG.iter().copied().filter(|_| random.below(4) == 0).collect();
        let struck = random.below(count as u64) as usize;
        let who = match services[struck].instances > 1 && random.below(2) == 0 {
            true => format!("'{}-1'", name(struck)),
            false => format!("'{}'", name(struck)),
        };
        let what = match random.below(5) {
            0 => format!("crash = {who}"),
            1 => format!("errors = {{ who = {who} }}"),
            2 => format!("partition = [{who}, '*']"),
            3 => format!("pause = {who}"),
            _ => format!("slow = {{ who = {who}, work = 50 }}"),
        };
        let fault = (struck, format!("at = '5s'\n{}{what}", random.one_of(&["for = '8s'\n", "for = '8s'\n", ""])));
        let calls = random.one_of(CALLS);
        let pace = random.one_of(&[Pace::Steady, Pace::Steady, Pace::Steady, Pace::Curve, Pace::Closed]);
        let has_report = random.below(4) == 0;
        let mut architecture = Self { seed: number, services, config, calls, rate: 0, pace, has_report, fault };
        architecture.rate = ((architecture.bottleneck() / 5.0) as u64).clamp(2, 20);
        architecture
    }

    /// A second fault, which may be mild or strike the network, and its service.
    pub(super) fn second_fault(&self) -> (usize, String) {
        let random = &mut Stream::new(self.seed, Domain::Plan, 1);
        let struck = random.below(self.services.len() as u64) as usize;
        let who = name(struck);
        let what = match random.below(5) {
            0 => format!("degrade = {{ from = '{who}', latency = '{}ms' }}", random.one_of(&[60, 300, 1_500])),
            1 => format!("degrade = {{ to = '{who}', loss = '20%' }}"),
            2 => format!("errors = {{ who = '{who}', share = '30%' }}"),
            _ => format!("slow = {{ who = '{who}', work = {} }}", random.one_of(&[2, 5, 10])),
        };
        (struck, format!("[[fault]]\nat = '{}s'\nfor = '8s'\n{what}\n", random.one_of(&[3, 5, 7])))
    }

    /// The demand on each service.
    pub(super) fn demands(&self) -> Vec<Demand> {
        let mut demands = vec![Demand::default(); self.services.len()];
        let visits = if self.has_report { 0.8 } else { 1.0 };
        demands[0] = Demand { visits, is_always_needed: true, is_ever_needed: true };
        for (from, service) in self.services.iter().enumerate() {
            let caller = demands[from];
            for call in service.calls.iter().filter(|call| call.way != Way::Optional) {
                let targets = if let Way::Or(other) = call.way { vec![call.to, other] } else { vec![call.to] };
                let share = (call.percent * call.times) as f64 / 100.0 / targets.len() as f64;
                let is_always = call.percent == 100 && matches!(call.way, Way::Needed | Way::Pooled);
                for demand in targets {
                    let demand = &mut demands[demand];
                    demand.is_ever_needed |= caller.is_ever_needed && call.way != Way::Queued;
                    if !service.has("cache") {
                        demand.visits += caller.visits * share;
                        demand.is_always_needed |= caller.is_always_needed && is_always;
                    }
                }
            }
        }
        // A report is as much work as two other requests.
        demands[0].visits += 2.0 * (1.0 - visits);
        demands
    }

    /// The bottleneck law: no service answers more requests than it has workers or cores for, and the consumer of a queue is no exception.
    pub(super) fn bottleneck(&self) -> f64 {
        let limit = |(service, demand): (&Service, Demand)| {
            let at_once = service.cores.map_or(service.workers, |(cores, _)| cores.min(service.workers));
            let instances = service.instances + service.further + u64::from(service.has("release"));
            (instances * at_once) as f64 * 1e3 / service.time.0 as f64 / demand.visits
        };
        self.services.iter().zip(self.demands()).map(limit).fold(f64::INFINITY, f64::min)
    }

    /// Whether an error can cause more work: by a retry, a second delivery or a restart.
    pub(super) fn repeats_work(&self) -> bool {
        let has_queue = |service: &Service| service.calls.iter().any(|call| call.way == Way::Queued);
        ["retries", "hedge", "profile"].iter().any(|word| self.calls.contains(word))
            || self.services.iter().any(|service| has_queue(service) || service.has("healing"))
    }

    /// The same system, in which these services have no fault and no limit.
    pub(super) fn with_perfect(&self, perfect: &[usize]) -> Self {
        let mut healed = self.clone();
        for index in perfect {
            let service = &mut healed.services[*index];
            service.workers = 10_000;
            service.cores = None;
            service.time = (1, 0);
            service.others.retain(|other| !["memory", "errors", "idle"].iter().any(|it| other.starts_with(it)));
        }
        let calls = healed.services.iter_mut().flat_map(|service| &mut service.calls);
        calls
            .filter(|call| call.way == Way::Pooled && perfect.contains(&call.to))
            .for_each(|call| call.way = Way::Needed);
        if perfect.contains(&self.fault.0) { healed.without_fault() } else { healed }
    }

    /// The same under a steady load, with all instances that it may have.
    pub(super) fn steady(&self, rate: u64) -> Self {
        let mut steady = Self { rate, pace: Pace::Steady, ..self.without_fault() };
        for service in &mut steady.services {
            service.instances += std::mem::take(&mut service.further);
        }
        steady
    }

    pub(super) fn without_fault(&self) -> Self {
        Self { fault: (self.fault.0, String::new()), ..self.clone() }
    }

    pub(super) fn text(&self) -> String {
        let Self { seed, rate, calls, .. } = self;
        let mut text =
            format!("title = 'Architecture {seed}'\npattern = 'services'\nduration = '20s'\nseed = {seed}\n");
        let _ = writeln!(text, "[config]\n{}\n[config.calls]\n{calls}", self.config.join("\n"));
        for (index, service) in self.services.iter().enumerate() {
            let _ = writeln!(text, "[config.services.{}]\n{}", name(index), service.text());
            for queued in service.calls.iter().filter(|call| call.way == Way::Queued) {
                let _ = writeln!(text, "[config.queues.to-{0}]\nconsumer = '{0}'\ntimeout = '3s'", name(queued.to));
            }
        }
        let mut ask = "web = 4";
        if self.has_report {
            let _ =
                writeln!(text, "[config.services.web.endpoints]\nreport.time = '{}ms'", 2 * self.services[0].time.0);
            ask = "web = 4, 'web/report' = 1";
        }
        let pace = match self.pace {
            Pace::Steady => format!("pace = {{ rate = '{rate}/s' }}"),
            Pace::Curve => format!("curve = {{ 0s = '{}/s', 4s = '{rate}/s' }}", rate / 2),
            Pace::Closed => format!("clients = {rate}\npace = {{ think = '500ms..1500ms' }}"),
        };
        let _ = writeln!(text, "[workload]\nask = {{ {ask} }}\n{pace}");
        let fault = if self.fault.1.is_empty() { String::new() } else { format!("[[fault]]\n{}\n", self.fault.1) };
        text + &fault + "[expect]\nsuccess_rate = '>= 98%'\n"
    }
}

impl Service {
    fn draw(random: &mut Stream) -> Self {
        let cores = random.one_of(&[None, None, None, Some((1, "cores")), Some((1, "cpu_limit"))]);
        Self {
            instances: random.one_of(&[1, 1, 2, 3]),
            further: random.one_of(&[0, 0, 0, 0, 1]),
            workers: random.one_of(if cores.is_some() { &[8, 30] } else { &[2, 3, 4] }),
            cores,
            time: (random.one_of(&[20, 30, 50]), random.below(3)),
            others: OTHERS.iter().copied().filter(|_| random.below(8) == 0).collect(),
            calls: Vec::new(),
        }
    }

    pub(super) fn has(&self, setting: &str) -> bool {
        self.others.iter().any(|other| other.starts_with(setting))
    }

    fn text(&self) -> String {
        let Self { instances, workers, time: (mean, form), .. } = self;
        let time = match form {
            0 => format!("'{mean}ms'"),
            1 => format!("'{}ms..{}ms'", mean / 2, mean + mean / 2),
            _ => format!("{{ mean = '{mean}ms' }}"),
        };
        let call = |Call { to, percent, times, way }: &Call| {
            let to = name(*to);
            let way = match way {
                Way::Needed => format!("to = '{to}'"),
                Way::Pooled => format!("to = '{to}', pool = {{ size = 3, wait = '1s' }}"),
                Way::Optional => format!("to = '{to}', optional = true"),
                Way::Queued => format!("to = 'to-{to}'"),
                Way::Or(other) => format!("one_of = {{ {to} = 1, {} = 1 }}", name(*other)),
            };
            format!("{{ {way}, share = '{percent}%', times = {times} }}")
        };
        let calls: Vec<String> = self.calls.iter().map(call).collect();
        let mut lines = vec![format!("instances = {instances}\nworkers = {workers}\ntime = {time}\nstartup = '1s'")];
        lines.push(format!("calls = [{}]", calls.join(", ")));
        lines.extend(self.cores.map(|(cores, setting)| format!("{setting} = {cores}")));
        lines.extend(
            (self.further > 0).then(|| format!("scale = {{ max = {}, every = '2s' }}", instances + self.further)),
        );
        lines.extend(self.others.iter().map(|other| (*other).to_owned()));
        lines.join("\n")
    }
}
