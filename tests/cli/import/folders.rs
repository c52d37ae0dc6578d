//! Which files the command finds on the disk: in folders, beside a compose file, and in what that mounts.

use super::{assert_at, path};
use crate::support::{Place, code};
use std::fs;

/// Docker reads these too: `.env` for the variables of the file, and the files that `env_file` names for the settings of a service.
#[test]
fn settings_beside_a_compose_file_count() {
    let place = Place::new();
    let shop =
        "image: acme/shop, scale: $SHOPS, env_file: [shop.env, {path: none.env}, {path: other.env, required: false}]";
    place.write(
        "compose.yml",
        format!("services:\n  shop: {{{shop}}}\n  stock: {{image: acme/stock}}\n  mail: {{image: acme/mail}}\n"),
    );
    let before = place.run(&["import", "compose.yml", "--no-check"]).exits(code::PASSED).out;
    assert!(before.contains("none.env, shop.env"), "{before}");
    place.write(".env", "SHOPS=3\nSTOCK=stock\n");
    place.write("shop.env", "STOCK_URL = \"http://${STOCK}:8080\" # the only one\n");
    let text = place.run(&["import", "compose.yml", "--no-check"]).exits(code::PASSED).out;
    assert!(text.contains("none.env") && !text.contains("none.env, shop.env"), "{text}");
    let shop = text.lines().find(|line| line.starts_with("shop ")).unwrap();
    assert!(shop.contains("instances = 3") && shop.contains("calls = [\"stock\""), "{shop}");
}

#[test]
fn a_folder_is_read_and_what_is_skipped_is_named() {
    let place = Place::new();
    place.write("deploy/base/shop.yaml", fs::read(path("kubernetes.yaml")).unwrap());
    place.write("deploy/values.yaml", "colour: blue\n");
    place.write("deploy/README.md", "# Not read\n");
    let ran = place.run(&["import", "deploy", "--no-check"]).exits(code::PASSED);
    assert!(
        ran.out.contains("[config.services.shop]") && ran.err.contains("values.yaml: this is neither"),
        "{}",
        ran.err
    );
    let said = place.run(&["import", "deploy", "--out", "deploy/base/shop.yaml"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("is an input"), "{said}");
}

#[test]
fn a_compose_file_brings_what_it_includes_extends_and_mounts() {
    let place = Place::new();
    let services = "edge: {image: nginx, volumes: ['../site:/etc/nginx/conf.d']}, inner: {image: nginx, configs: [routes]}, \
                    shop: {extends: {file: base.yml, service: base}}";
    let configs = "routes: {content: 'server { location / { proxy_pass http://shop; } }'}";
    place.write(
        "deploy/compose.yml",
        format!("include: [data/stores.yml]\nservices: {{{services}}}\nconfigs: {{{configs}}}"),
    );
    place.write("deploy/base.yml", "services: {base: {image: a, scale: 3, environment: [STOCK_HOST=stock]}}");
    place.write(
        "deploy/data/stores.yml",
        "include: [../compose.yml]\nservices: {db: {image: mysql}, stock: {env_file: own.env}}",
    );
    place.write("deploy/data/own.env", "DB_HOST=db");
    place.write("site/default.conf", "server { location / { proxy_pass http://inner; } }");
    let ran = place.run(&["import", "deploy/compose.yml", "--no-check"]).exits(code::PASSED);
    let table = ran.out.parse().unwrap();
    assert_at(&table, "config.services.edge.calls", "[{ to = 'inner', timeout = '60s' }]");
    assert_eq!(table["config"]["services"]["inner"]["calls"][0]["to"].as_str(), Some("shop"));
    assert_at(&table, "config.services.shop.instances", "3");
    assert_at(&table, "config.services.stock.calls", "['db']");
    assert!(
        ran.err.starts_with("Imported    5 services from 1 file (Compose), and from base.yml, default.conf"),
        "{}",
        ran.err
    );
}

#[test]
fn the_file_of_a_proxy_joins_the_container_of_its_folder() {
    let place = Place::new();
    place.write("compose.yml", "services: {web: {build: ./pages}, admin: {image: a}, a: {image: a}, b: {image: a}}");
    place.write("pages/nginx.conf", "server { location / { proxy_pass http://a; } }");
    place.write("admin/conf/nginx.conf", "server { location / { proxy_pass http://b; } }");
    let table = place.run(&["import", ".", "--no-check"]).exits(code::PASSED).out.parse().unwrap();
    assert_at(&table, "config.services.web.calls", "[{ to = 'a', timeout = '60s' }]");
    assert_at(&table, "config.services.admin.calls", "[{ to = 'b', timeout = '60s' }]");
}

#[test]
fn an_override_in_a_folder_comes_last() {
    let place = Place::new();
    place.write("compose.yml", "services: {shop: {image: a, scale: 2}}");
    place.write("compose.override.yml", "services: {shop: {scale: 4}}");
    let import = |path| place.run(&["import", path, "--no-check"]).exits(code::PASSED);
    assert_at(&import(".").out.parse().unwrap(), "config.services.shop.instances", "4");
    assert!(import("compose.yml").err.contains("compose.override.yml"));
}

#[test]
fn nginx_loads_only_what_its_image_or_its_command_renders() {
    for (folder, command, called) in [("templates", "", "a"), ("conf.d", "", "b"), ("conf.d", "command: envsubst", "a")]
    {
        let place = Place::new();
        let edge = format!("image: nginx, volumes: ['./site:/etc/nginx/{folder}'], {command}");
        place.write("compose.yml", format!("services: {{edge: {{{edge}}}, a: {{image: a}}, b: {{image: a}}}}"));
        place.write("site/default.conf.template", "server { location / { proxy_pass http://a; } }");
        place.write("site/default.conf", "server { location / { proxy_pass http://b; } }");
        let table = place.run(&["import", ".", "--no-check"]).exits(code::PASSED).out.parse().unwrap();
        assert_at(&table, "config.services.edge.calls", &format!("[{{ to = '{called}', timeout = '60s' }}]"));
    }
}

#[test]
fn a_file_that_is_not_text_is_refused_wherever_it_is_met() {
    for file in ["shop/nginx.conf", "shop/.env", "shop/web.env"] {
        let place = Place::new();
        place.write("shop/compose.yml", "services:\n  web: {image: acme/web, env_file: web.env}\n");
        place.write(file, b"\n# Gr\xf6\xdfe\n");
        let said = place.run(&["import", "shop", "--no-check"]).exits(code::BAD_INPUT).err;
        assert!(said.contains(&format!("{file}:2: this is not UTF-8 text")), "{said}");
    }
}

#[test]
fn a_mounted_file_that_is_not_text_is_refused_unless_it_is_a_program() {
    let place = Place::new();
    let command = "sh -c '/app/start && java -jar /app/web.jar -c /app/settings'";
    place.write(
        "compose.yml",
        format!("services:\n  web: {{image: a, volumes: ['./app:/app'], command: \"{command}\"}}"),
    );
    place.write("app/start", b"\x7fELF\0\xff");
    place.write("app/web.jar", b"PK\x03\x04\0\xff");
    place.write("app/settings", "# Größe\n");
    place.run(&["import", "compose.yml", "--no-check"]).exits(code::PASSED);
    place.write("app/settings", b"\n# Gr\xf6\xdfe\n");
    let said = place.run(&["import", "compose.yml", "--no-check"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("settings:2: this is not UTF-8 text"), "{said}");
}

#[test]
fn properties_are_read_in_the_encoding_of_java() {
    let place = Place::new();
    let text = b"# N\xfacleos\nspring.application.name=shop\nserver.tomcat.threads.max=17\n";
    place.write("shop/application.properties", text);
    let scenario = place.run(&["import", "shop", "--no-check"]).exits(code::PASSED).out;
    assert!(scenario.contains("workers = 17"), "{scenario}");
}

/// The expected values are those of `docker compose config`.
#[test]
fn each_file_has_its_own_folder_and_variables() {
    let place = Place::new();
    let api = "services: {api: {image: a, scale: '${N:-1}', extends: {file: ../lib/base.yml, service: base}}}";
    let main =
        "include: [api/compose.yml, {path: web/web.yml, env_file: web/prod.env}]\nservices: {db: {image: redis}}";
    for (file, text) in [
        ("compose.yml", main),
        (".env", "CPUS=3"),
        ("api/compose.yml", api),
        ("api/.env", "N=8"),
        ("lib/base.yml", "services: {base: {image: a, env_file: app.env}}"),
        ("lib/app.env", "HOST=db"),
        ("web/web.yml", "services: {web: {image: a, scale: $N, cpus: $CPUS}}"),
        ("web/prod.env", "N=5\nCPUS=1"),
    ] {
        place.write(file, text);
    }
    for path in ["compose.yml", "."] {
        let ran = place.run(&["import", path, "--no-check"]);
        let table = ran.out.parse().unwrap();
        for (key, value) in
            [("api.instances", "8"), ("api.calls", "['db']"), ("web.instances", "5"), ("web.cpu_limit", "3")]
        {
            assert_at(&table, &format!("config.services.{key}"), value);
        }
        assert!(!ran.out.contains("Not ") && !ran.out.contains("compose/base"), "{}", ran.out);
    }
}

/// The scenario of a folder with these files.
fn of_folder(files: &[(&str, &str)]) -> toml::Table {
    let place = Place::new();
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
fn a_mounted_folder_brings_what_its_files_include() {
    let place = Place::new();
    place.write("compose.yml", "services: {lb: {image: nginx, volumes: ['./it:/etc/nginx/conf.d']}, api: {image: a}}");
    place.write("it/site.conf", site("api").replace("location", "include conf.d/common/*.inc; location"));
    place.write("it/old/site.conf", site("old"));
    let import = || place.run(&["import", "compose.yml", "--no-check"]).out;
    assert!(import().contains("server.include"));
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
