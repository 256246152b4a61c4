// Preloaded into the tests. Every version of Node.js must be able to parse this file.
try {
  const isSupported = parseInt(process.versions.node, 10) >= 16 && !process.versions.bun && !process.versions.deno;
  if (isSupported && process.env.FAULTLINE_RECORDER) require('./frameworks.cjs');
} catch (_error) {
  // The recorder reports that no request came.
}
