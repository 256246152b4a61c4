// Self-signed certificates for tests, which all have the same key.
const { readFileSync } = require('node:fs');

const read = (name) => readFileSync(`${__dirname}/${name}.pem`, 'utf8');

exports.identity = (name) => ({ key: read('key'), cert: read(name) });
