import { expect, test } from 'vitest';
import { freePorts } from '../../../../harness/environments/network/free-ports.ts';

test.runIf(process.platform === 'linux')(
  'a reserved port is not handed out again, even if nothing listens on it',
  async () => {
    const [some, others] = await Promise.all([freePorts(500), freePorts(500)]);
    expect(new Set([...some, ...others]).size).toBe(1000);
  },
);
