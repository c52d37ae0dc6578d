//! Which addresses and dependencies are calls of a request, and what the notes say about the others.

use super::{assert_at, table_of};
use faultlab_import::{Importer, Kind};

/// The scenario and the notes of these services of a compose file.
fn import(services: &str) -> (toml::Table, Vec<String>) {
    let mut importer = Importer::new(Some(Kind::Compose));
    importer.add("compose.yml", &format!("services: {{ {services} }}")).unwrap();
    let beside = |path: &str| match path {
        "all.env" => Some("CART_URL=http://cart\nSTOCK_URL=http://stock".to_owned()),
        "later.env" => Some("CART_URL=http://localhost".to_owned()),
        "./app.yml" => Some("tracing:\n  url: http://cart\nstock:\n  url: http://stock".to_owned()),
        "./flags.yml" => Some("cart:\n  enabled: false\n  host: cart\nstock:\n  host: stock".to_owned()),
        _ => None,
    };
    let imported = importer.import(&beside).unwrap();
    (imported.scenario.parse().unwrap(), imported.notes())
}

#[test]
fn a_service_calls_only_what_its_requests_need() {
    let others = "cart: {image: a, environment: [STOCK_HOST=stock]}, stock: {image: a, ports: ['81:80']}, web: {image: a}, \
                  eureka: {build: .}, redis: {image: redis}, kafka1: {build: .}, kafka2: {build: .}, wait-list: {build: .}";
    let cases = [
        ("env_file: all.env, environment: [CART_URL=]", "['stock']"),
        ("env_file: [all.env, later.env]", "['stock']"),
        ("env_file: all.env, environment: [CART_ENABLED=false, USE_STOCK=true]", "['stock']"),
        ("env_file: all.env, environment: [FEATURE_CART_ENABLED=off]", "['stock']"),
        ("volumes: ['./flags.yml:/flags.yml']", "['stock']"),
        ("env_file: all.env, environment: [DISABLE_CART=1, STOCK_TLS_ENABLED=false]", "['stock']"),
        ("environment: {BROKERS: 'kafka1:9092,kafka2:9092'}", "[{ one_of = { kafka1 = 1, kafka2 = 1 } }]"),
        ("volumes: ['./app.yml:/app.yml']", "['stock']"),
        ("depends_on: [cart, stock]", "['cart', 'stock']"),
        ("depends_on: [cart, stock], environment: [CART_HOST=cart]", "['cart']"),
        ("depends_on: [web, eureka], environment: ['ZONE=http://eureka']", ""),
        ("environment: [CART_SERVICE_PORT=80, REDIS_PASSWORD=x]", "['cart', 'redis']"),
        ("environment: ['URL=http://host.docker.internal:81/a']", "['stock']"),
        ("environment: ['ORIGINATION_URL=http://cart', 'CORS_ORIGIN=http://stock']", "['cart']"),
        ("environment: ['ADVERTISEMENT_URL=http://cart', 'App__RedirectUri=http://stock']", "['cart']"),
        ("environment: ['WAIT_LIST_URL=http://wait-list', 'WAIT_HOSTS=stock:80']", "['wait-list']"),
        ("environment: ['CALLBACK_SERVICE_URL=http://cart', 'CALLBACK_URL=http://stock/callback']", "['cart']"),
        ("environment: [REDIS_PORT=6379, REDIS_HOST=localhost]", ""),
        ("environment: ['DSN=postgres://me@db.example.com/shop']", "['external-postgres']"),
    ];
    for (settings, calls) in cases {
        let (table, _) = import(&format!("{others}, shop: {{image: a, {settings}}}"));
        assert_at(&table, "config.services.shop.calls", calls);
    }
}

#[test]
fn a_shared_list_is_used_by_the_front_and_named_as_doubtful() {
    let copied = "environment: [CART_HOST=cart, STOCK_HOST=stock]";
    for (settings, source) in [("env_file: all.env", "all.env"), (copied, "the environment of web")] {
        let (table, notes) = import(&format!("web: &all {{image: a, {settings}}}, cart: *all, stock: *all"));
        assert_at(&table, "config.services.web.calls", "['cart', 'stock']");
        assert_at(&table, "config.services.cart.calls", "");
        assert!(notes[1].contains(source), "{notes:?}");
    }
}

#[test]
fn a_later_file_replaces_a_variable() {
    let base = "services: {shop: {image: a, environment: [HOST=old]}, old: {image: a}, new: {image: a}}";
    let table = table_of(&[base, "services: {shop: {image: a, environment: {HOST: new}}}"]);
    assert_at(&table, "config.services.shop.calls", "['new']");
}

#[test]
fn requests_begin_at_traefik_or_at_the_only_root() {
    for front in ["image: traefik", "image: a, links: [cart]"] {
        let (table, _) = import(&format!("shop: {{{front}}}, cart: {{expose: [80], labels: [traefik.enable=true]}}"));
        assert_at(&table, "config.services.shop.calls", "['cart']");
        assert_at(&table, "workload.ask.cart", "");
    }
}

#[test]
fn notes_name_what_is_missing_but_no_value() {
    let shop = "shop: {environment: ['PAY_URL=https://secret.example.com', 'TAX_URL=http://$TAX:80']}";
    let (_, notes) = import(&format!("{shop}, cart: {{image: a}}, stock: {{image: a}}"));
    assert!(notes[0].contains("too little") && notes[0].contains("traces"), "{notes:?}");
    assert!(notes[1].ends_with("PAY_URL of shop, TAX_URL of shop.") && !notes.concat().contains("secret"), "{notes:?}");
}

#[test]
fn depends_on_a_proxy_before_a_database_is_a_call() {
    let haproxy = "listen db\n  mode tcp\n  server one postgres:5432\n";
    let compose = "services: {shop: {image: a, depends_on: [lb]}, lb: {image: haproxy}, postgres: {image: postgres}}";
    assert_at(&table_of(&[compose, haproxy]), "config.services.shop.calls", "['lb']");
}

#[test]
fn jobs_consoles_and_monitors_are_left_out() {
    let reporting = "{image: a, depends_on: [admin, redis], environment: ['STATS_URL=http://stats']}";
    let (table, _) = import(&format!(
        "a: {reporting}, b: {reporting}, c: {reporting}, redis: {{image: redis}}, admin: {{image: a}}, stats: {{image: a}}, \
         db-migrate: {{image: a, depends_on: [redis]}}, redis-ui: {{image: a, depends_on: [redis]}}, \
         shop-admin: {{image: a, depends_on: [a]}}, backup-api: {{image: a}}, seed: {{image: a, ports: [80]}}"
    ));
    let services = Vec::from_iter(table["config"]["services"].as_table().unwrap().keys());
    assert_eq!(services, ["b", "c", "shop-admin", "backup-api", "seed", "a", "redis"]);
}

#[test]
fn one_outside_host_may_have_a_database_and_a_cache() {
    let (table, _) = import("shop: {environment: [DB_HOST=box.example.com, 'CACHE=redis://box.example.com']}");
    assert_at(&table, "config.services.shop.calls", "['external-database', 'external-redis']");
}

#[test]
fn a_cycle_loses_its_guessed_call_or_the_one_that_leads_back() {
    let calling = |host| format!("{{environment: ['URL=http://{host}']}}");
    let (table, _) = import(&format!("b: {}, a: {}, web: {}", calling("a"), calling("b"), calling("a")));
    assert_at(&table, "config.services.a.calls", "['b']");
    let (table, _) =
        import(&format!("cart: {{environment: [SHOP_PORT=80]}}, shop: {}, web: {}", calling("cart"), calling("shop")));
    assert_at(&table, "config.services.shop.calls", "['cart']");
}

#[test]
fn the_notes_say_what_each_call_rests_on() {
    let (_, notes) = import(
        "web: {environment: [CART_HOST=cart]}, cart: {links: [db]}, cart-redis: {image: redis}, db: {image: mysql}",
    );
    assert!(
        notes[0].starts_with("Calls: 1 from addresses and routes, 1 from the order of starts, 1 guessed"),
        "{notes:?}"
    );
    assert!(notes[2].ends_with("may only order starts: cart calls db."), "{notes:?}");
}

#[test]
fn the_alias_of_a_link_holds_for_its_caller() {
    let linked = |store| format!("{{links: ['{store}:data'], environment: [DB_HOST=data]}}");
    let (table, notes) =
        import(&format!("a: {}, b: {}, one: {{image: mysql}}, two: {{image: mysql}}", linked("one"), linked("two")));
    assert_at(&table, "config.services.a.calls", "['one']");
    assert_at(&table, "config.services.b.calls", "['two']");
    assert!(notes[0].starts_with("Calls: 2 from addresses"), "{notes:?}");
}

#[test]
fn a_container_that_a_proxy_lists_twice_runs_once() {
    let nginx = "upstream u { server api:80 max_conns=4; server api:81 max_conns=4; } server { location / { proxy_pass http://u; } }";
    let table = table_of(&["services: {api: {image: a}, edge: {image: nginx}}", nginx]);
    assert_at(&table, "config.services.api.instances", "");
    assert_eq!(table["config"]["services"]["edge"]["calls"][0]["at_once_each"].as_integer(), Some(4));
}

#[test]
fn an_alias_holds_in_its_network_and_a_container_has_the_name_of_its_service() {
    let compose = "services:
      a: {image: a, networks: [one], environment: {DB_HOST: db}}
      b: {image: b, networks: [two], environment: {DB_HOST: db, A_URL: 'http://shop-a-1'}}
      first: {image: postgres, networks: {one: {aliases: [db]}}}
      second: {image: postgres, networks: {two: {aliases: [db]}}}";
    let table = table_of(&[compose]);
    assert_at(&table, "config.services.a.calls", "['first']");
    assert_at(&table, "config.services.b.calls", "['second', 'a']");
}

#[test]
fn a_name_holds_only_in_its_network_and_its_domain() {
    let stores = "db: {image: postgres}, other: {image: postgres, networks: {blog: {aliases: [db]}}}";
    for (host, networks, calls) in [
        ("db", "default", "['db']"),
        ("db", "blog", "['other']"),
        ("db.warehouse.internal", "default", "['external-postgres']"),
    ] {
        let shop = format!("shop: {{image: a, networks: [{networks}], environment: ['DSN=postgres://{host}/a']}}");
        assert_at(&import(&format!("{stores}, {shop}")).0, "config.services.shop.calls", calls);
    }
}

#[test]
fn an_image_that_is_named_after_a_store_may_be_a_program() {
    let (table, _) =
        import("ingest: {image: acme/kafka-ingest, environment: ['AUTH_URL=http://auth']}, auth: {image: a}");
    assert_at(&table, "config.services.ingest.calls", "['auth']");
    let (_, notes) = import("a: {image: acme/kafka-ingest}, b: {image: bitnami/kafka}");
    assert_eq!(notes.concat().matches("guessed to be that of a store").count(), 1, "{notes:?}");
}

#[test]
fn each_option_of_a_command_has_its_own_address() {
    let options =
        "--cart=http://cart --db postgres://one.example.com/a -Dcache=redis://two.example.com --tax-url=http://tax";
    for setting in [format!("command: '{options}'"), format!("environment: ['OPTS={options}']")] {
        let (table, notes) = import(&format!("shop: {{image: a, {setting}}}, cart: {{image: a}}"));
        assert_at(&table, "config.services.shop.calls", "['cart', 'external-postgres', 'external-redis']");
        assert!(notes.concat().contains("--tax-url of shop"), "{notes:?}");
    }
}

#[test]
fn sentinels_stand_for_their_primary() {
    let (table, _) = import(
        "shop: {image: a, environment: ['SPRING_DATA_REDIS_SENTINEL_NODES=sentinel1:26379,sentinel2:26379']}, \
         lone: {image: bitnami/redis-sentinel}, other: {image: redis}, cache: {image: redis}, sentinel1: &it {image: redis, command: sentinel monitor m cache 6379}, sentinel2: *it",
    );
    assert_at(&table, "config.services.shop.calls", "[{ to = 'cache', timeout = '60s' }]");
    assert_at(&table, "config.services.sentinel2", "");
}
