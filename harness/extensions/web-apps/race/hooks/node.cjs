// Preloaded into the application. Every version of Node.js must be able to parse this file.
try {
  const isSupported = parseInt(process.versions.node, 10) >= 18 && !process.versions.bun && !process.versions.deno;
  if (isSupported && process.env.FAULTLINE_CALL_LOG) require('./drivers.cjs');
} catch (_error) {
  // The harness falls back to silence, and statements lack their lines.
}
