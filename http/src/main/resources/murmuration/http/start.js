SwaggerUIBundle({
  url: new URL("../openapi.json", location.href).href,
  dom_id: "#api",
  tryItOutEnabled: true,
  validatorUrl: null,
});
