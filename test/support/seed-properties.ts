/** Runs before each test file. A property without a seed of its own gets this one, so that every run is the same. */
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.FAULTLINE_SEED ?? 1) });
