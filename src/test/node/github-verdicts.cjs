// Prints each of GitHub's example payloads with Ajv's verdict, for SchemaGitHubTests. Run it with .ci/run github.
const Ajv = require('ajv');
const addFormats = require('ajv-formats');
const events = require('@octokit/webhooks-examples');
const schema = require('@octokit/webhooks-schemas');

const ajv = addFormats(new Ajv({ strict: false })).addSchema(schema, 'github');

const verdicts = events.flatMap(({ name, examples }) => {
  // An event with actions has a union of their schemas.
  const definition = [`${name}_event`, `${name}$event`].find((each) => each in schema.definitions);
  const fragments = definition ? ['', `#/definitions/${definition}`] : [''];
  return examples.flatMap((data, index) =>
    fragments.map((fragment) => ({ name: `${name} ${index}`, fragment, data, valid: ajv.validate(`github${fragment}`, data) })),
  );
});
console.log(JSON.stringify(verdicts));
