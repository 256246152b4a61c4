/** Runs before each test file that shares its process, and keeps the file from affecting later ones. */
import { afterAll, vi } from 'vitest';
import { configPath } from '../../harness/config/in-use.ts';

const variables = { ...process.env };
const { random } = Math;

// This hook is registered first, so it runs last.
afterAll(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);

  const advice = "which cannot be undone; add '.isolated' to its name";
  if (Math.random !== random) throw new Error(`this file patches Node for a simulation, ${advice}`);
  if (configPath() !== undefined) throw new Error(`this file loads a config file, ${advice}`);
});
