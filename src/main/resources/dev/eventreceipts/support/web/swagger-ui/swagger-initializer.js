window.onload = () => {
  window.SwaggerUIBundle({
    url: new URL('../../openapi.json', location.href).href,
    dom_id: '#swagger-ui',
    deepLinking: true,
    validatorUrl: null,
  });
};
