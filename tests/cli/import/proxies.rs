//! Envoy, nginx and HAProxy. What is expected of the last two follows runs of nginx 1.22 and HAProxy 2.6.

use super::{assert_at, table_of};
use faultlab_import::Importer;

/// Asserts that the scenario of some files has each of the texts between the `|`, and none of those that begin with `!`.
#[track_caller]
fn assert_has(files: &[(&str, &str)], expected: &str) {
    let mut importer = Importer::new(None);
    let added = files.iter().try_for_each(|(file, text)| importer.add(file, text));
    let outcome = added.and_then(|()| importer.finish(&|_| None)).unwrap_or_else(|refusal| refusal.to_string());
    let plain = outcome.split_whitespace().filter(|word| *word != "#").collect::<Vec<_>>().join(" ").replace('"', "");
    for text in expected.split('|') {
        assert_eq!(
            plain.contains(text.trim_start_matches('!')),
            !text.starts_with('!'),
            "{text} of {files:?}:\n{outcome}"
        );
    }
}

/// Puts the left side of each line `input => expected` in the place of the `%` of a file. A `¶` begins a new line.
#[track_caller]
fn assert_cases(file: &str, cases: &str) {
    for (input, expected) in cases.lines().map(|case| case.split_once("=> ").unwrap()) {
        assert_has(&[("file", &file.replace('%', input.trim()).replace('¶', "\n"))], expected);
    }
}

fn envoy(routes: &str, cluster: &str) -> String {
    let filter = format!("{{typedConfig: {{routeConfig: {{virtualHosts: [{{routes: [{routes}]}}]}}}}}}");
    format!(
        "staticResources: {{listeners: [{{filterChains: [{{filters: [{filter}]}}]}}], clusters: [{{name: a, {cluster}}}]}}"
    )
}

#[test]
fn envoy_joins_the_service_that_runs_it() {
    let compose = "services:\n  front: {image: envoyproxy/envoy, scale: 2}\n  shop: {image: a, scale: 5}\n  shop-next: {image: a}\n";
    let table = table_of(&[include_str!("envoy.yaml"), compose]);
    let call = r#"[{ to = "shop", profile = "envoy", timeout = "250ms", total_timeout = "3s", retries = 2, retry_on = ["refused", "reset", "timeout"], balancer = "least-of-two", at_once = 200, eject = { failures = 3 } }]"#;
    assert_at(&table, "config.services.front.endpoints.shop.calls", call);
    assert_at(&table, "workload.ask", r#"{ "front/shop" = 900, "front/shop-next" = 100 }"#);
    assert_at(&table, "config.services.shop.instances", "5");
    assert_eq!(table["config"]["services"].as_table().unwrap().len(), 3, "{table}");
}

#[test]
fn envoy_takes_the_first_route_that_matches() {
    let cases = "\
        {prefix: /}, route: {cluster: b} => an earlier route|!to = a
        {prefix: /api, headers: [{name: x-canary}]}, route: {cluster: b} => only requests with its header|!to = b
        {prefix: /api, runtimeFraction: {defaultValue: {numerator: 5}}}, route: {cluster: b} => envoy/b = 50, envoy/a = 950
        {path: /x}, route: {cluster: a, timeout: 0s} => total_timeout = none|to = a, profile = envoy }
        {path: /x}, route: {cluster: a} => !endpoints|!Ignored
        {path: /x}, route: {cluster: a, retryPolicy: {numRetries: 3}} => nothing is retried|!retries =
        {path: /x}, route: {cluster: a, retryPolicy: {retryOn: 5xx, retryHostPredicate: [{name: previous_hosts}]}} => elsewhere";
    assert_cases(&envoy("{match: %}, {match: {prefix: /api}, route: {cluster: a}}", ""), cases);
}

#[test]
fn requests_wait_for_the_filters_of_envoy() {
    let file = envoy("{route: {cluster: b}}", "").replace("routeConfig", "httpFilters: [{name: %}], routeConfig");
    let cases = "\
        ext_authz, config: {grpcService: {envoyGrpc: {clusterName: a}}} => total_timeout = 200ms }, { to = b
        ratelimit, config: {rateLimitService: {grpcService: {envoyGrpc: {clusterName: a}}}} => to = a, optional = true
        local_ratelimit, config: {tokenBucket: {maxTokens: 1, fillInterval: 1s}} => not enabled|!limit =";
    assert_cases(&file, cases);
}

#[test]
fn clusters_of_envoy_mean_what_its_api_says() {
    let cases = "\
        circuitBreakers: {thresholds: [{maxConnections: 4, maxPendingRequests: 2}]} => at_once = 6|size = 4|!Ignored
        http2ProtocolOptions: {}, circuitBreakers: {thresholds: [{maxConnections: 4}]} => share a connection|!at_once
        circuitBreakers: {thresholds: [{maxRetries: 9, retryBudget: {}}]} => least = 3, share = 20%
        outlierDetection: {enforcingConsecutive5xx: 0, enforcingSuccessRate: 0} => failures = 0, by_rate = false
        lbPolicy: MAGLEV => balancer = random
        loadBalancingPolicy: {policies: [{typedExtensionConfig: {name: x.least_request}}]} => least-of-two
        loadAssignment: {endpoints: [{lbEndpoints: [{loadBalancingWeight: 3}, {}]}]} => weights = [3, 1]
        loadAssignment: {endpoints: [{lbEndpoints: [{}]}, {priority: 1, lbEndpoints: [{}]}]} => balancer = first
        healthChecks: [{interval: 7s, timeout: 1s, unhealthyThreshold: 2}] => every = 7s, failures = 2";
    assert_cases(&envoy("{route: {cluster: a}}", "%"), cases);
}

#[test]
fn locations_of_nginx_inherit_their_settings() {
    let file = "upstream u { server a; server b; server c; } limit_req_zone all zone=z:1m rate=2r/s;
                server { % location / { proxy_pass http://u/; } }";
    let cases = "\
        gzip on; => instances = 3|timeout = 60s, retries = 2, retry_on = [refused, reset, timeout]|!Ignored
        proxy_read_timeout 5; location /g { grpc_pass g:1; } => to = u, timeout = 5s|to = g, timeout = 60s
        proxy_next_upstream http_503; proxy_next_upstream_tries 2; => retries = 1, retry_on = [overloaded]
        proxy_next_upstream off; => retries = 0
        proxy_read_timeout 200ms; proxy_next_upstream_timeout 300ms; => total_timeout = 400ms
        proxy_read_timeout ${WAIT}; => was not substituted|file:2
        limit_req zone=z burst=2 nodelay; => rate = 2/s, burst = 3 }
        limit_req zone=z burst=2; => burst = 2, kind = leaky-bucket
        set $to cart:80; location /c { proxy_pass http://$to$request_uri; } => to = cart
        location /c { proxy_pass http://$host; } => a variable chooses
        error_page 502 @sorry; location @sorry { proxy_pass http://sorry; } => !to = sorry
        location /c { root x } => file:2: this directive has no closing `;`
        include file; => too large with its includes";
    assert_cases(file, cases);
}

#[test]
fn servers_of_nginx_become_instances() {
    let cases = "\
        server a; => !eject|!retries =
        server a; server b down; => eject|!instances
        server a weight=95; server b weight=5; => weights = [95, 5]|retry_on = [refused]
        server a backup; server b; => balancer = first
        least_conn; server a max_conns=1; server b max_conns=2; => balancer = least, at_once = 3";
    assert_cases("stream { upstream u { % } server { proxy_pass u; } }", cases);
}

#[test]
fn fragments_of_nginx_join_their_main_file() {
    let files = [
        ("site.conf", "server { location / { include /etc/nginx/slow.conf; proxy_pass http://u; } }"),
        ("slow.conf", "proxy_read_timeout 7s;"),
        ("nginx.conf", "http { upstream u { server app1 weight=3; server app2; } include conf.d/*.conf; }"),
        ("compose.yaml", "services: {lb: {image: nginx}, app1: {image: a}, app2: {image: b}}"),
    ];
    assert_has(&files, "one_of = { app1 = 75, app2 = 25 }, timeout = 7s|!Ignored|!instances =|no call fails over");
    let replicas = ("compose.yaml", "services: {lb: {image: nginx}, app1: {build: .}, app2: {build: .}}");
    assert_has(&[&files[..3], &[replicas]].concat(), "to = app,|instances = 2|weights = [3, 1]|!Not used");
    assert_has(&files[..1], "import the files that it names");
}

#[test]
fn backends_of_haproxy_follow_their_defaults() {
    let file = "defaults¶timeout server 200¶timeout connect 300¶frontend f¶default_backend u¶backend u¶server a a:1¶%";
    let cases = "\
        mode http => timeout = 200ms, retries = 3, retry_on = [refused], backoff = { first = 300ms, most = 300ms }
        server b b:1¶retries 2 => without a working `option redispatch`|retries = 0
        server b b:1¶mode http¶option redispatch¶retry-on 500 => retry_on = [error], retry_elsewhere = true|!backoff
        default-server weight 3¶server-template b 2 b:1 => weights = [1, 3, 3]
        listen v¶server b b:1 maxconn 2 check inter 5s fall 2 => size = 2, wait = 300ms|every = 5s|failures = 2
        server b b:1 check¶option httpchk GET /primary => balancer = first|only the leader
        server b b:1 check¶tcp-check expect string role:master¶tcp-check send QUIT => balancer = first
        server b b:1 check¶option httpchk GET /replica => !balancer = first
        defaults¶listen v¶server b b:1 => to = v, timeout = none
        {{ servers }} => file:8: this is neither";
    assert_cases(file, cases);
}

#[test]
fn proxies_are_read_with_the_containers_around_them() {
    let compose = "services: {service-envoy: {build: ., depends_on: [a]}, a: {image: i, scale: 4}, b: {image: i}}";
    let logical = envoy("{route: {cluster: a}}", "type: LOGICAL_DNS, hosts: [{socketAddress: {address: a}}]");
    for (file, expected) in [
        ("listen l\nserver-template s 20 a:1 maxconn 10", "size = 40|!Not used|!one address"),
        ("listen l\nserver s a:1", "one address"),
        ("listen l\nserver s b:1", "matches no container|!one address"),
        (
            "stream { upstream u { server a; server b backup; } server { proxy_pass u; } }",
            "!= first|a standby of lower priority",
        ),
        (&logical, "Envoy sees one host|!matches no container"),
    ] {
        assert_has(&[("file", file), ("compose.yaml", compose)], expected);
    }
}

#[test]
fn conditions_and_differences_are_read_or_reported() {
    let cases = "{ rand(100) lt 5 } => = 950|!this condition
        dead¶acl dead nbsrv(a) lt 1 => this condition
        api { hdr(Host) x }¶acl api path_beg /api => !this condition";
    assert_cases("listen a\nserver a a:1\nuse_backend b if %\nbackend b\nserver b b:1", cases);
    let cases = "$cookie_x => this condition\n$host = x => !this condition";
    assert_cases("server { location / { proxy_pass http://a; if (%) { proxy_pass http://b; } } }", cases);
    assert_cases("server { set $u a; if ($arg_x) { set % b; } proxy_pass $u; }", "$u => chooses\n$v => !chooses");
    let file = "upstream u { least_conn; server a weight=3 max_conns=1; server b %; } server { proxy_pass u; }";
    assert_cases(file, "max_conns=5 max_fails=0 => the greatest limit|of the first server|only with round robin");
}

#[test]
fn each_replica_behind_a_name_is_a_server_of_nginx() {
    let nginx = "upstream u { server shop max_conns=10; } server { location / { proxy_pass http://u; } }";
    let compose = "services: {edge: {image: nginx}, shop: {image: a, scale: 3}}";
    assert_has(&[("compose.yml", compose), ("nginx.conf", nginx)], "retries = 2|at_once = 30, at_once_each = 10");
    let nginx = nginx.replace("shop max_conns=10", "my-shop-1; server my-shop-2; server my-shop-3");
    assert_has(&[("compose.yml", compose), ("nginx.conf", &nginx)], "to = shop, timeout = 60s, retries = 2");
}

#[test]
fn a_route_that_no_request_passes_gets_none() {
    let nginx = "server { location /a { proxy_pass http://a; } location /b { % proxy_pass http://b; } }";
    assert_cases(
        nginx,
        "rewrite ^/b(.*)$ /a last; => !b = 1\nrewrite ^/b/x /a last; => b = 1|leave the location\ninternal; => !b = 1\ndeny all; => !b = 1\nrewrite ^ /a permanent; => !b = 1\nallow ::1; deny all; => b = 1",
    );
    let haproxy = "frontend f¶acl new path_beg %¶use_backend a if { path_beg /api }¶use_backend b if new¶\
                   backend a¶server a a:80¶backend b¶server b b:80";
    assert_cases(haproxy, "/api/v2 => !b = 1|takes all its requests\n/api/v2 /v2 => b = 1");
}

#[test]
fn a_server_that_is_down_gets_no_request_whatever_its_name() {
    let nginx = "upstream u { server web-blue; server web-green down; } server { location / { proxy_pass http://u; } }";
    let compose = "services: {edge: {image: nginx, ports: [80]}, web-blue: {image: a}, web-green: {image: b}}";
    assert_has(
        &[("compose.yml", compose), ("nginx.conf", nginx)],
        "ask = { edge = 1 }|No request reaches these: web-green",
    );
}

#[test]
fn a_check_of_envoy_keeps_its_interval() {
    let file = envoy("{match: {prefix: /}, route: {cluster: a}}", "health_checks: [{interval: 2s, timeout: 5s}]");
    assert_has(&[("file", &file)], "every = 2s, timeout = 2s|ends before the next");
}

#[test]
fn a_host_in_a_template_has_its_replicas_and_one_in_a_variable_no_memory() {
    let compose = "services: {edge: {image: nginx, environment: {HOST: shop}}, shop: {image: a, scale: 3}}";
    for (pass, expected) in [
        ("proxy_pass http://${HOST}:80;", "retries = 2|eject"),
        ("proxy_pass http://$HOST;", "retries = 2|eject"),
        ("set $u shop; proxy_pass http://$u;", "retries = 2|!eject"),
    ] {
        let nginx = format!("server {{ location / {{ {pass} }} }}");
        assert_has(&[("compose.yml", compose), ("nginx.conf", &nginx)], expected);
    }
}

#[test]
fn upstreams_with_the_same_servers_are_one_service() {
    let nginx = "upstream u { server a:80; server b:80 backup; } upstream v { % }
                 server { location /u { proxy_pass http://u; } location /v { proxy_pass http://v; } }";
    let cases = "server a:80; server b:80 backup; => !backend/v|balancer = first
                 server b:80; server a:80 backup; => !backend/v|!balancer = first|different standbys
                 server a:81; server b:81; => backend/v";
    assert_cases(nginx, cases);
}

#[test]
fn haproxy_says_what_it_does_without_http() {
    let haproxy = "listen a¶%¶server a a:80 check¶server b b:80 check";
    let cases = "mode tcp => balances connections|it only connects
                 mode http¶option httpchk => !balances connections|!it only connects
                 http-request redirect scheme https => pass no request on
                 redirect scheme https if !{ ssl_fc } => !pass no request on";
    assert_cases(haproxy, cases);
}

#[test]
fn limits_that_a_proxy_counts_apart_are_reported() {
    let haproxy = "listen a¶server a app:80 maxconn 5¶listen b¶server b app:80 maxconn %";
    assert_cases(haproxy, "5 => equal limits for app\n6 => !equal limits");
    let nginx = "limit_req_zone $server_name zone=a:1m rate=9r/s; limit_req_zone all zone=b:1m rate=9r/s;
                 server { server_name a; location / { limit_req zone=a; proxy_pass http://app; } } %";
    let cases = "server { } => each virtual host
                 server { location / { limit_req zone=b; proxy_pass http://app; } } => zone has the same rate";
    assert_cases(nginx, cases);
    let nginx = "upstream u { % server a max_conns=5; } server { proxy_pass u; }";
    assert_cases(nginx, "least_conn; => each worker process\nzone u 64k; => !each worker process");
}

#[test]
fn a_container_without_replicas_fills_one_slot() {
    let compose = "services: {edge: {image: haproxy}, api: {image: a}}";
    assert_has(&[("compose.yml", compose), ("file", "listen a\nserver-template s 10 api:80 maxconn 4")], "size = 4,");
}

#[test]
fn a_block_of_nginx_that_another_hides_gets_no_request() {
    let nginx = "server { listen 80; server_name x; location /api/a { proxy_pass http://a; } % }";
    let cases = "location ~ ^/api/(.*)$ { proxy_pass http://b; } => !backend/a|takes all of its requests
                 location ~ ^/api/a/b { proxy_pass http://b; } => backend/a|backend/b
                 location ~ ^/api$ { proxy_pass http://b; } => backend/a|backend/b
                 } server { listen 80; server_name x; location / { proxy_pass http://b; } => !backend/b|takes all
                 } server { listen 80; server_name x y; location / { proxy_pass http://b; } => backend/b
                 } server { listen 81; server_name x; location / { proxy_pass http://b; } => backend/b
                 } server { listen 81; location / { proxy_pass http://127.0.0.1:80; } => !one_of|routes to the proxy itself";
    assert_cases(nginx, cases);
}

#[test]
fn a_proxy_finds_a_container_by_its_number_or_its_published_port() {
    let compose =
        "services: {edge: {image: nginx}, shop: {image: a, ports: ['81:80'], networks: {n: {ipv4_address: 10.0.0.5}}}}";
    for (address, expected) in [
        ("10.0.0.5:80", "to = shop|!No container has"),
        ("host.docker.internal:81", "to = shop|!No container has"),
        ("10.0.0.6:80", "to = u|No container has the address of these, so each is a service of its own: u."),
    ] {
        let nginx = format!("upstream u {{ server {address}; }} server {{ location / {{ proxy_pass http://u; }} }}");
        assert_has(&[("compose.yml", compose), ("nginx.conf", &nginx)], expected);
    }
}

#[test]
fn the_limit_of_an_address_of_haproxy_is_reported() {
    assert_cases("listen a¶bind :80 %¶server a a:80", "maxconn 5 => limit of one address\nssl => !limit of one");
}

#[test]
fn requests_reach_an_internal_location_that_they_are_sent_on_to() {
    let nginx = "server { location / { % } location ~ ^/index\\.php(/|$) { internal; fastcgi_pass php:9000; }
                 location @app { proxy_pass http://app; } }";
    let cases = "try_files $uri /index.php$is_args$args; => backend/php|!backend/app
                 rewrite ^/a /index.php last; => backend/php|!backend/app
                 } location /files/ { internal; proxy_pass http://files; } location /b { rewrite ^/b /c last; => !backend/files
                 index index.php; => backend/php|!backend/app
                 error_page 404 = @app; => !backend/php|backend/app
                 try_files $uri =404; => !backend/php|!backend/app
                 proxy_pass http://a; error_page 404 502 = @app; => !backend/app";
    assert_cases(nginx, cases);
}

#[test]
fn containers_with_one_alias_are_the_servers_of_that_name() {
    let compose = "services: {edge: {image: nginx}, blue: &it {image: a, networks: {n: {aliases: [app]}}}, green: *it}";
    let nginx = "server { location / { proxy_pass http://app; } }";
    assert_has(&[("compose.yml", compose), ("nginx.conf", nginx)], "instances = 2|retries = 1|!one_of");
}

#[test]
fn a_check_for_replicas_and_a_server_in_two_backends_are_reported() {
    let haproxy = "listen a¶server a a:80 check¶server b b:80 check¶%";
    let cases = "option httpchk GET /replica => the leader fails this check
                 listen b¶server a a:80 => a and b have a server in common|Only some of its upstreams check a
                 listen b¶server a a:81 => !in common|!the leader";
    assert_cases(haproxy, cases);
}

#[test]
fn a_server_that_only_redirects_to_https_passes_nothing_on() {
    let nginx = "server { server_name a b; % location / { proxy_pass http://old; } } server { listen 443; location / { proxy_pass http://new; } }";
    let cases = "rewrite ^ https://$host$request_uri? permanent; => !backend/old
                 rewrite ^(/.*)$ https://shop$1 permanent; => !backend/old
                 rewrite ^/$ /home permanent; => backend/old
                 if ($scheme = http) { return 301 https://$host; } => !backend/old
                 listen 444 ssl; if ($scheme = http) { return 301 https://$host; } => backend/old
                 if ($host = a) { return 301 https://a; } => backend/old
                 if ($host = a) { return 301 https://a; } if ($host = b) { return 301 https://b; } => !backend/old";
    assert_cases(nginx, cases);
    let haproxy = "listen a¶bind :80¶%¶redirect scheme https unless { ssl_fc }¶server a a:80";
    assert_cases(haproxy, " => pass no request on\nbind :443 ssl => !pass no request on");
}

#[test]
fn a_repeated_address_is_one_instance_with_retries() {
    let nginx = "upstream u { server 10.0.0.5:80; server 10.0.0.5:%; } server { location / { proxy_pass http://u; } }";
    assert_cases(nginx, "80 => !instances = 2|retries = 1|repeats an address\n81 => instances = 2");
}

#[test]
fn a_hash_of_haproxy_leads_a_retry_to_the_same_server() {
    let haproxy = "listen a¶balance uri¶option redispatch¶%¶server a a:80¶server b b:80";
    assert_cases(haproxy, " => retries = 0|the same server again\nhash-type consistent => retry_elsewhere|with pauses");
}

#[test]
fn clusters_with_the_same_endpoints_are_one_service() {
    let hosts = |port| format!("hosts: [{{socketAddress: {{address: 10.0.0.1, portValue: {port}}}}}]");
    let routes = "{match: {prefix: /a}, route: {cluster: a}}, {match: {prefix: /b}, route: {cluster: b}}";
    for (port, expected) in [(80, "!backend/b"), (81, "backend/b")] {
        assert_has(&[("file", &envoy(routes, &format!("{}}}, {{name: b, {}", hosts(80), hosts(port))))], expected);
    }
}

#[test]
fn a_retry_of_envoy_stays_in_its_priority() {
    let retry = "retryPolicy: {retryOn: connect-failure, retryHostPredicate: [{name: previous_hosts}]}";
    let groups = "loadAssignment: {endpoints: [{lbEndpoints: [{}]}, {priority: %, lbEndpoints: [{}]}]}";
    let file = envoy(&format!("{{match: {{prefix: /}}, route: {{cluster: a, {retry}}}}}"), groups);
    assert_cases(&file, "0 => retry_elsewhere\n1 => balancer = first|!retry_elsewhere");
}

#[test]
fn upstreams_of_two_proxies_are_one_service_only_with_a_common_server() {
    let nginx = |server| {
        format!("http {{ upstream u {{ server {server}:80; }} server {{ location / {{ proxy_pass http://u; }} }} }}")
    };
    for (server, expected) in [("a", "!backend/u-2"), ("b", "backend/u-2")] {
        assert_has(&[("edge/nginx.conf", &nginx("a")), ("inner/nginx.conf", &nginx(server))], expected);
    }
}

#[test]
fn a_route_to_the_proxy_itself_is_no_service() {
    let haproxy = "listen inner¶bind 127.0.0.1:9443¶bind abns@tls¶server a a:80¶listen outer¶server b %";
    assert_cases(
        haproxy,
        "127.0.0.1:9443 => !backend/outer|proxy itself\nabns@tls => !backend/outer\nb:9443 => backend/outer",
    );
}

#[test]
fn each_reason_for_a_line_is_reported() {
    let haproxy = "listen a¶server a a:80¶server b a:80 %";
    assert_cases(haproxy, "check => repeats an address|the check and the `slowstart` of the first");
}

#[test]
fn only_the_enabled_sites_count_and_missing_ones_are_reported() {
    let site = |to| format!("server {{ location / {{ proxy_pass http://{to}; }} }}");
    let main = ("nginx.conf", "http { include sites-enabled/*; }");
    assert_has(
        &[main, ("sites-enabled/a", &site("a")), ("sites-available/b.conf", &site("b"))],
        "backend/a|!backend/b",
    );
    assert_has(&[main, ("snippets/a.conf", "proxy_read_timeout 1s;")], "import the files that it names");
}

#[test]
fn a_variable_of_haproxy_may_have_a_default() {
    let haproxy = "listen a\ntimeout server \"${T-9s}\"\nserver a a:80";
    for (environment, expected) in [("T: 3s", "timeout = 3s"), ("", "timeout = 9s")] {
        let compose = format!("services: {{edge: {{image: haproxy, environment: {{{environment}}}}}}}");
        assert_has(&[("compose.yml", &compose), ("haproxy.cfg", haproxy)], expected);
    }
}

#[test]
fn a_route_is_left_out_only_if_no_request_can_take_it() {
    let cases = "rewrite ^/a$ /a/ permanent; => backend/a
                 rewrite ^/a/(.*) $1 break; return 400; => backend/a
                 return 400; rewrite ^/a/(.*) $1 break; => !backend/a
                 include allowed.conf; deny all; => backend/a
                 limit_except GET { proxy_pass http://b; } => backend/a|backend/b";
    assert_cases("server { location /a { % proxy_pass http://a; } }", cases);
    assert_cases(
        "listen a¶%¶http-request deny¶server a a:80",
        "http-request allow if { src 1.2.3.4 } => backend/a\n => !backend/a",
    );
}

#[test]
fn haproxy_repeats_no_request_over_tcp() {
    let haproxy = "listen a¶mode %¶retry-on all-retryable-errors¶server a a:80";
    assert_cases(haproxy, "tcp => retry_on = [refused]\nhttp => overloaded, error]");
}

#[test]
fn the_time_for_retries_of_nginx_is_reported_if_an_attempt_may_outlast_it() {
    let nginx = "upstream u { server a; server b; } server { location / { proxy_pass http://u; proxy_next_upstream_timeout %; } }";
    assert_cases(nginx, "1s => still retried\n90s => !still retried");
}

/// The scenario of a folder with these files.
fn of_folder(files: &[(&str, &str)]) -> toml::Table {
    let place = crate::support::Place::new();
    files.iter().for_each(|(file, text)| place.write(file, text));
    place.run(&["import", ".", "--no-check"]).out.parse().unwrap()
}

fn site(to: &str) -> String {
    format!("server {{ listen 80; location / {{ proxy_pass http://{to}; }} }}")
}

#[test]
fn the_fragments_of_nginx_join_the_file_that_includes_them() {
    let main = "events {}\nhttp { upstream pool { server api; } include /etc/nginx/conf.d/*.conf; }";
    for mount in ["./it:/etc/nginx", "./it/nginx.conf:/etc/nginx/nginx.conf"] {
        let table = of_folder(&[
            ("compose.yml", &format!("services: {{lb: {{image: nginx, volumes: ['{mount}']}}, api: {{image: a}}}}")),
            ("it/nginx.conf", main),
            ("it/conf.d/site.conf", &site("pool").replace("location", "include parts/slow.conf; location")),
            ("it/parts/slow.conf", "proxy_read_timeout 9s;"),
            ("it/snippets/unused.conf", "proxy_read_timeout 1s;"),
        ]);
        assert_at(&table, "config.services.lb.calls", "[{ to = 'api', timeout = '9s' }]");
    }
}

#[test]
fn the_fragments_of_two_containers_are_two_proxies() {
    let compose = "services: {shop: {build: shop}, office: {build: office}, a: {image: a}, b: {image: a}}";
    let table =
        of_folder(&[("compose.yml", compose), ("shop/nginx.conf", &site("a")), ("office/nginx.conf", &site("b"))]);
    assert_at(&table, "config.services.shop.calls", "[{ to = 'a', timeout = '60s' }]");
    assert_at(&table, "config.services.office.calls", "[{ to = 'b', timeout = '60s' }]");
}

#[test]
fn haproxy_reads_its_files_in_the_order_of_its_command() {
    for (second, file) in [("/etc/haproxy/backends.cfg", "it/backends.cfg"), ("/etc/haproxy/conf.d", "it/conf.d/a.cfg")]
    {
        let lb =
            format!("image: haproxy, volumes: ['./it:/etc/haproxy'], command: '-f /etc/haproxy/main.cfg -f {second}'");
        let table = of_folder(&[
            ("compose.yml", &format!("services: {{lb: {{{lb}}}, api: {{image: a}}}}")),
            ("it/main.cfg", "defaults\n mode http\n timeout server 4s\n retries 0\nfrontend f\n default_backend b"),
            (file, "backend b\n server a api:80"),
        ]);
        assert_eq!(table["config"]["services"]["lb"]["calls"][0]["timeout"].as_str(), Some("4s"), "{table}");
    }
}

#[test]
fn an_index_or_a_variable_may_lead_to_an_inner_location() {
    let cases = "index a.html a.php; location = /a.php { internal; proxy_pass http://a; } => backend/a
                 location / { try_files /none @$kind; } location @web { proxy_pass http://a; } => backend/a
                 location / { try_files $uri $uri/; } location @web { proxy_pass http://a; } => !backend/a
                 location /l { content_by_lua_block { f('}') -- it's¶} } location / { proxy_pass http://a; } => backend/a";
    assert_cases("server { % }", cases);
}

#[test]
fn servers_that_are_no_containers_are_a_service_of_their_own() {
    let compose = "services: {lb: {image: nginx}, api: {image: a}}";
    for (name, servers, service, instances) in [
        ("pool", "server api; server 10.0.0.7;", "pool", ""),
        ("pool", "server api; server a.corp; server b.corp;", "pool", "2"),
        ("api", "server api; server old.example.com;", "external-api", ""),
        ("api", "server a.corp; server b.corp;", "external-api", "2"),
    ] {
        let table = table_of(&[compose, &format!("upstream {name} {{ {servers} }}\n{}", site(name))]);
        assert_at(&table, &format!("config.services.{service}.origin"), &format!("'backend/{service}'"));
        assert_at(&table, &format!("config.services.{service}.instances"), instances);
        assert_at(&table, "config.services.api.instances", "");
    }
}

#[test]
fn nginx_ignores_the_case_of_an_upstream_and_has_default_ports() {
    let cases = "upstream Pool { server a; server b; } => instances = 2
                 server { listen 81; location / { proxy_pass http://pool:8080; } } => pool-80 =|pool-8080 =
                 server { listen 81; location / { proxy_pass http://pool:80; } } => !pool-80";
    assert_cases(&format!("{} %", site("pool")), cases);
}

#[test]
fn a_mounted_folder_brings_what_its_files_include() {
    let place = crate::support::Place::new();
    place.write("compose.yml", "services: {lb: {image: nginx, volumes: ['./it:/etc/nginx/conf.d']}, api: {image: a}}");
    place.write("it/site.conf", site("api").replace("location", "include conf.d/common/*.inc; location"));
    place.write("it/old/site.conf", site("old"));
    let import = || place.run(&["import", "compose.yml", "--no-check"]).out;
    assert!(import().contains("import the files that it names"));
    place.write("it/common/slow.inc", "proxy_read_timeout 4s;");
    assert_at(&import().parse().unwrap(), "config.services.lb.calls", "[{ to = 'api', timeout = '4s' }]");
}

#[test]
fn spring_looks_into_the_folders_within_config() {
    let table = of_folder(&[
        ("compose.yml", "services: {shop: {image: a, volumes: ['./config:/app/config']}}"),
        ("config/application.properties", "server.tomcat.threads.max=2"),
        ("config/web/application.properties", "server.tomcat.threads.max=3"),
    ]);
    assert_at(&table, "config.services.shop.workers", "3");
    assert_at(&table, "config.services.web", "");
}

#[test]
fn servers_that_stay_apart_share_the_limits_of_their_upstream() {
    let compose = "services: {lb: {image: haproxy}, blue: {image: 'a:1'}, green: {image: 'a:2'}}";
    let haproxy = "listen it\n server a blue:80 maxconn 10 weight 9\n server b green:80 maxconn 10 weight 1";
    assert_has(&[("compose.yml", compose), ("haproxy.cfg", haproxy)], "size = 10,|!size = 20|!at_once_each");
    let nginx = "limit_req_zone a zone=z:1m rate=50r/s; upstream it { server blue weight=4; server green; }
                 server { location / { limit_req zone=z; proxy_pass http://it; } location /b { proxy_pass http://b; } }";
    assert_has(
        &[("compose.yml", &compose.replace("haproxy", "nginx")), ("nginx.conf", nginx)],
        "rate = 40/s|rate = 10/s|!retries = 1",
    );
}

#[test]
fn weights_belong_to_servers_and_not_to_lines() {
    let upstreams = "upstream a { server x weight=9; server y; } upstream b { server y weight=9; server x; }";
    assert_has(
        &[("file", &format!("{upstreams} {} {}", site("a"), site("b").replace("80", "81")))],
        "does not get the weights",
    );
}

/// This follows `getRouteFromRoutes` and `featureEnabled` of Envoy.
#[test]
fn envoy_draws_once_for_all_fractions_of_a_request() {
    let route = |path: &str, percent: u32, cluster: &str| {
        let fraction = format!("runtimeFraction: {{defaultValue: {{numerator: {percent}}}}}");
        format!("{{match: {{prefix: {path}, {fraction}}}, route: {{cluster: {cluster}}}}}")
    };
    for (routes, shares) in [
        ([route("/", 30, "a"), route("/b", 100, "b"), route("/", 100, "c")], "a = 30, b = 35, c = 35"),
        ([route("/", 33, "a"), route("/", 50, "b"), route("/", 100, "c")], "a = 33, b = 17, c = 50"),
    ] {
        assert_has(&[("file", &envoy(&routes.join(", "), "}, {name: b}, {name: c"))], shares);
    }
}

#[test]
fn nginx_limits_no_request_with_an_empty_key() {
    let file = "limit_req_zone $server_name zone=z:1m rate=7r/s; server { % limit_req zone=z; location / { proxy_pass http://a; } }";
    assert_cases(file, "server_name a; => 7/s\nlisten 80; => !7/s|its key is empty");
}

#[test]
fn a_key_of_nginx_that_depends_on_the_host_is_reported() {
    let file =
        "limit_req_zone $host zone=z:1m rate=7r/s; server { limit_req zone=z; % location / { proxy_pass http://a; } }";
    assert_cases(file, "server_name a.com; => !each virtual host\nserver_name *.a.com; => each virtual host");
    let file = format!("upstream a {{ hash % consistent; server x; server y; }} {}", site("a"));
    assert_cases(&file, "$host => few values\n$request_uri => !few values");
}

#[test]
fn a_gateway_with_calls_of_its_own_runs_no_stray_proxy() {
    let compose =
        "services: {api-gateway: {image: a/b, environment: {ORDER_URL: 'http://order'}}, order: {image: a/c}}";
    for backend in ["api-gateway:3000", "127.0.0.1:3000"] {
        let table = table_of(&[compose, &format!("server {{ location / {{ proxy_pass http://{backend}; }} }}")]);
        assert_at(&table, "config.services.api-gateway.calls", "['order']");
    }
}
