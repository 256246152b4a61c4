module.exports = async () => [
  require('dual').kind,
  require('#self').kind,
  (await import('dual')).kind,
  (await import('#self')).kind,
  await import('dual/hidden').catch((error) => error.code),
];
