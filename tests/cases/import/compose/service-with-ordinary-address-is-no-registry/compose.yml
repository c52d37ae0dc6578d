services:
  orders: {image: acme/orders, ports: ["80"], environment: {KEYCLOAK_ADMIN_URL: "http://keycloak:8080", KEYCLOAK_URL: "http://keycloak:8080"}}
  users: {image: acme/users, ports: ["80"], environment: {KEYCLOAK_ADMIN_URL: "http://keycloak:8080", KEYCLOAK_URL: "http://keycloak:8080"}}
  billing: {image: acme/billing, ports: ["80"], environment: {KEYCLOAK_ADMIN_URL: "http://keycloak:8080", KEYCLOAK_URL: "http://keycloak:8080"}}
  keycloak: {image: quay.io/keycloak/keycloak, ports: ["8080"]}
