//! Resilience4j. The defaults are those of `CircuitBreakerConfig`, `RetryConfig` and their like.
//!
//! Its retry lies around all else, so a time limiter bounds one attempt.

use super::setting::Setting;
use crate::declared::Backend;
use crate::numbers::{clamped, percent};
use crate::policy::Failure::{Error, Overloaded, Refused, Reset, Timeout};
use crate::policy::{Backoff, Breaker, Brief, CallSettings, Failure, Limit, NO_TIMEOUT, any_of};
use crate::words::relaxed;
use faultlab_architecture::calls::BreakerWindow as Window;
use faultlab_core::engine::{Factor, Share, Span};

const DEFAULT_WAIT: Span = Span::from_millis(500);

const UNKNOWN_CLASS: &str = "it names an exception whose cause only the code knows";

pub(super) const UNMATCHED: &str = "its name matches no call; only the code says what it guards";

/// The longest wait of a backoff that has no bound.
pub(super) const UNBOUNDED: Span = Span::from_secs(3_600);

/// How many configurations may inherit from each other. They could form a circle.
const MAX_BASES: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Module {
    Breaker,
    Retry,
    TimeLimiter,
    Bulkhead,
    RateLimiter,
}

impl Module {
    fn section<'s>(self, root: &Setting<'s>) -> Setting<'s> {
        root.at("resilience4j").at(match self {
            Self::Breaker => "circuitbreaker",
            Self::Retry => "retry",
            Self::TimeLimiter => "timelimiter",
            Self::Bulkhead => "bulkhead",
            Self::RateLimiter => "ratelimiter",
        })
    }

    fn instances<'s>(self, root: &Setting<'s>) -> Setting<'s> {
        self.section(root).any(&["instances", "backends", "limiters"])
    }
}

pub(super) fn instances<'s>(root: &Setting<'s>) -> Vec<(Module, Setting<'s>)> {
    let modules = [Module::Breaker, Module::Retry, Module::TimeLimiter, Module::Bulkhead, Module::RateLimiter];
    let of = |module: Module| module.instances(root).children().into_iter().map(move |instance| (module, instance));
    modules.into_iter().flat_map(of).collect()
}

/// What a circuit breaker of Spring Cloud consists of. It has a time limiter even if no setting names one.
pub(super) fn of_spring_cloud(root: &Setting) -> &'static [Module] {
    match root.at("spring.cloud.circuitbreaker.resilience4j.disable-time-limiter").is_on() {
        true => &[Module::Breaker],
        false => &[Module::Breaker, Module::TimeLimiter],
    }
}

/// Notes on the guards of a call that a scenario has in another order. Its limits come first, and Resilience4j has them last.
pub(super) fn other_order(Backend { name, policy, .. }: &Backend) -> Vec<String> {
    let is_retried = policy.retries > Some(0);
    let differences = [
        (
            policy.at_once.is_some() && is_retried,
            "keeps its place in the bulkhead between attempts, so more calls are refused",
        ),
        (
            policy.limit.is_some() && is_retried,
            "needs no permit of the rate limiter for a retry, so more calls get through",
        ),
        (
            (policy.at_once.is_some() || policy.limit.is_some()) && policy.breaker.is_some(),
            "does not count for the breaker if a limit refuses it, so the breaker opens later",
        ),
    ];
    let found = differences.into_iter().filter(|(applies, _)| *applies);
    found.map(|(_, difference)| format!("Unlike in Resilience4j, a call of {name} {difference}.")).collect()
}

pub(super) struct Instance<'s> {
    module: Module,
    /// Its own settings, and then those that it inherits.
    configs: Vec<Setting<'s>>,
}

impl<'s> Instance<'s> {
    pub(super) fn of(root: &Setting<'s>, module: Module, name: &str) -> Self {
        Self::with(root, module, module.instances(root).at(name), name)
    }

    /// One that no setting declares, and that has the shared configuration with this name.
    pub(super) fn shared(root: &Setting<'s>, module: Module, name: &str) -> Self {
        Self::with(root, module, module.section(root).at("configs").at(name), name)
    }

    fn with(root: &Setting<'s>, module: Module, own: Setting<'s>, name: &str) -> Self {
        let shared = module.section(root).at("configs");
        let base =
            |config: &Setting| config.at("base-config").parsed(|base| Some(shared.at(base)).filter(Setting::is_set));
        let first = base(&own).unwrap_or_else(|| shared.at(name));
        let mut configs = vec![own];
        configs.extend(std::iter::successors(Some(first), |config| base(config)).take(MAX_BASES));
        configs.push(shared.at("default"));
        Self { module, configs }
    }

    /// The instance that a setting names, and not the code.
    pub(super) fn exactly(root: &Setting<'s>, module: Module, name: &str) -> Self {
        match module.instances(root).at(name).is_misspelt() {
            true => Self::shared(root, module, "default"),
            false => Self::of(root, module, name),
        }
    }

    fn at(&self, key: &str) -> Setting<'s> {
        let mut set = self.configs.iter().map(|config| config.at(key)).filter(Setting::is_set);
        let first = set.next().unwrap_or_else(|| self.configs[0].at(key));
        // What is overridden is accounted for.
        set.for_each(|overridden| _ = overridden.words());
        first
    }

    pub(super) fn apply(&self, policy: &mut CallSettings) {
        match self.module {
            Module::Breaker => policy.breaker = Some(Brief(self.breaker())),
            Module::Retry => *policy = self.retry().or(policy),
            Module::TimeLimiter => policy.timeout = Some(self.time_limit().min(policy.timeout.unwrap_or(NO_TIMEOUT))),
            Module::Bulkhead => policy.at_once = Some(self.at("max-concurrent-calls").positive().map_or(25, clamped)),
            Module::RateLimiter => policy.limit = self.limit().map(Brief),
        }
    }

    /// Feign's own breaker and time limiter have the name of a class and a method, so one named after a service is not those.
    pub(super) fn report_beside_feign(&self) {
        self.configs[0].ignore(match self.module {
            Module::Breaker => "it is simulated, but Feign uses that of `default` unless your code names this one",
            _ => "Feign has the limiter `default` too, unless your code names this one, so the shorter time counts",
        });
    }

    /// The time after which it ends a call, if it is a time limiter.
    pub(super) fn time_limit(&self) -> Span {
        self.at("timeout-duration").duration().unwrap_or(Span::from_secs(1))
    }

    /// Whether it retries an exception of RestTemplate or WebClient, so that its call is probably not made with Feign.
    pub(super) fn names_spring_client(&self) -> bool {
        self.at("retry-exceptions").words().iter().any(|class| class.starts_with("org.springframework.web."))
    }

    /// Keeps the retries of those exceptions that are thrown. Feign wraps each failure in one of its own. A timeout is the
    /// exception of a time limiter if that `is_first`, and else that of the client. Without a limiter, `is_first` is none.
    pub(super) fn follow_client(&self, policy: &mut CallSettings, is_feign: bool, is_first: Option<bool>) {
        let exceptions = self.at("retry-exceptions");
        let classes = exceptions.words();
        let is_blocking_client = classes.iter().any(|class| class.starts_with("org.springframework.web.client."));
        let mut kinds = Vec::new();
        for class in &classes {
            if !is_feign && (class.starts_with("java.io.") || class.starts_with("java.net.")) {
                if self.names_spring_client() {
                    exceptions.ignore("Spring's clients wrap exceptions of input and output, so these are not retried");
                    continue;
                }
                exceptions.ignore("Spring's clients wrap exceptions of input and output; here your client throws them");
            }
            let is_of_limiter = class.ends_with("concurrent.TimeoutException");
            let has_timeouts = match &**class {
                "java.lang.Exception" | "java.lang.Throwable" => true,
                _ if is_of_limiter => is_first.unwrap_or(!is_feign && !is_blocking_client),
                _ => is_first != Some(true),
            };
            if !is_feign || is_of_limiter || class.starts_with("feign.") || class.starts_with("java.lang.") {
                kinds.extend(of_class(class).into_iter().flatten().filter(|kind| has_timeouts || **kind != Timeout));
            }
        }
        if classes.is_empty() {
            return;
        }
        if classes.iter().any(|class| of_class(class).is_none()) {
            exceptions.ignore(UNKNOWN_CLASS);
            if kinds.is_empty() {
                return exceptions.ignore("all failures are guessed to be retried");
            }
        }
        policy.retry_on = any_of(&kinds);
        if kinds.is_empty() {
            exceptions.ignore(match is_feign {
                true => "Feign, which is taken to make the call, throws none of these, so nothing is retried",
                false => "the timeout that ends the call throws none of these, so nothing is retried",
            });
            policy.retries = Some(0);
        }
    }

    fn percent(&self, key: &str) -> Option<Share> {
        self.at(key)
            .parsed(|text| text.parse::<f64>().ok().filter(|it| *it > 0.0))
            .map(|number| percent(number.round().max(1.0) as u64))
    }

    fn breaker(&self) -> Breaker {
        let size = self.at("sliding-window-size").positive().map_or(100, clamped);
        let window = self.at("sliding-window-type").parsed(|kind| match &*relaxed(kind) {
            "countbased" => Some(Window::Calls(size)),
            "timebased" => Some(Window::Time(Span::from_secs(size.into()))),
            _ => None,
        });
        let window = window.unwrap_or(Window::Calls(size));
        let least = self.at("minimum-number-of-calls").positive().map_or(100, clamped);
        let slow_call = self.at("slow-call-duration-threshold").duration();
        let slow_rate = self.percent("slow-call-rate-threshold");
        let counts_slow = slow_call.is_some() || slow_rate.is_some();
        Breaker {
            failure_rate: self.percent("failure-rate-threshold").or(Some(percent(50))),
            slow_call: slow_call.or(counts_slow.then_some(Span::from_secs(60))),
            slow_rate: slow_rate.or(counts_slow.then_some(Share::ALWAYS)),
            window: Some(window),
            least: Some(if window == Window::Calls(size) { least.min(size) } else { least }),
            rest: self.at("wait-duration-in-open-state").duration().unwrap_or(Span::from_secs(60)),
            probes: Some(self.at("permitted-number-of-calls-in-half-open-state").positive().map_or(10, clamped)),
            ..Breaker::default()
        }
    }

    fn retry(&self) -> CallSettings {
        let attempts = self.at("max-attempts").positive().or_else(|| self.at("max-retry-attempts").positive());
        // Resilience4j works out the waits where `waitDuration` is set. Settings above that place change nothing.
        let level = self.configs.iter().position(|config| config.at("wait-duration").is_set());
        let (above, counted) = self.configs.split_at(level.unwrap_or(self.configs.len()));
        for config in above {
            for key in [
                "enable-exponential-backoff",
                "exponential-backoff-multiplier",
                "exponential-max-wait-duration",
                "enable-randomized-wait",
            ] {
                config.at(key).ignore("Resilience4j follows it only beside a `waitDuration`");
            }
        }
        let backoff = match counted {
            [] => Backoff { first: DEFAULT_WAIT, most: DEFAULT_WAIT, ..Backoff::default() },
            configs => Self { module: self.module, configs: configs.to_vec() }.backoff(),
        };
        CallSettings {
            retries: Some(clamped(attempts.unwrap_or(3) - 1)),
            backoff: Some(Brief(backoff)),
            ..Default::default()
        }
    }

    fn backoff(&self) -> Backoff {
        let first = self.at("wait-duration").duration().unwrap_or(DEFAULT_WAIT);
        let randomized = self.at("enable-randomized-wait");
        let jitter = randomized.is_on();
        if jitter {
            randomized.ignore("simulated jitter only shortens a wait");
        }
        if !self.at("enable-exponential-backoff").is_on() {
            return Backoff { first, most: first, jitter, factor: None };
        }
        let multiplier = self.at("exponential-backoff-multiplier");
        let cap = self.at("exponential-max-wait-duration");
        let is_capped = multiplier.is_set() && (!jitter || self.at("randomized-wait-factor").is_set());
        if !is_capped {
            cap.ignore(
                "Resilience4j follows it only beside a multiplier, and with random waits a `randomizedWaitFactor`",
            );
        }
        let most = is_capped.then(|| cap.duration()).flatten().unwrap_or(UNBOUNDED);
        let factor = multiplier.parsed(|text| text.parse().ok()).or("1.5".parse().ok());
        Backoff { first, most, jitter, factor: factor.filter(|factor| *factor != Factor::whole(2)) }
    }

    fn limit(&self) -> Option<Limit> {
        // The default period is 500 ns, which limits nothing.
        let period = self.at("limit-refresh-period").duration().filter(|period| *period >= Span::from_millis(1))?;
        let permits = self.at("limit-for-period").positive().unwrap_or(50);
        let wait = self.at("timeout-duration").duration().unwrap_or(Span::from_secs(5));
        let within = |time: Span| {
            let permits = u128::from(permits) * u128::from(time.as_nanos()) / u128::from(period.as_nanos());
            permits.min(1_000_000_000_000) as u64
        };
        let rate = crate::numbers::rate(within(Span::from_secs(1_000)));
        if !wait.is_zero() {
            self.at("limit-refresh-period").ignore("calls above the limit fail at once here, and wait for no permit");
        }
        Some(Limit { rate, burst: clamped(permits), ..Limit::default() })
    }
}

/// The kinds of failures that a list of exceptions stands for.
pub(super) fn failures(exceptions: &Setting) -> Vec<Failure> {
    let kinds = |class: &String| {
        of_class(class).unwrap_or_else(|| {
            exceptions.ignore(UNKNOWN_CLASS);
            &[]
        })
    };
    exceptions.words().iter().flat_map(kinds).copied().collect()
}

fn of_class(class: &str) -> Option<&'static [Failure]> {
    // The `$` of an inner class is no placeholder.
    Some(match class.rsplit(['.', '$']).next().unwrap_or_default().trim_end_matches("Exception") {
        "" | "Throwable" | "Runtime" | "Feign" | "RestClient" => Failure::ALL,
        "IO" | "ResourceAccess" | "Retryable" | "WebClientRequest" => &[Refused, Reset, Timeout],
        "Socket" => &[Refused, Reset],
        "Connect" => &[Refused],
        "Timeout" | "SocketTimeout" => &[Timeout],
        "HttpServerError" | "FeignServer" | "WebClientResponse" => &[Overloaded, Error],
        "ServiceUnavailable" | "TooManyRequests" => &[Overloaded],
        "InternalServerError" => &[Error],
        _ => return None,
    })
}
