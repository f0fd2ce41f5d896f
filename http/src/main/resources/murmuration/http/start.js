const base = new URL("..", location.href).href;

fetch(base + "openapi.json")
  .then((response) => response.json())
  .then((spec) =>
    SwaggerUIBundle({
      // Behind a proxy, only the browser is sure of the address.
      spec: { ...spec, servers: [{ url: base.slice(0, -1) }] },
      dom_id: "#api",
      tryItOutEnabled: true,
      validatorUrl: null,
    }),
  );
