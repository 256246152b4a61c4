import { once } from 'node:events';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findNodeProcesses, textOf } from '../../../harness/support/process-scan.ts';
import { identify, processState } from '../../../harness/support/process-table.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';

const patiently = { timeout: 30_000 };

describe.runIf(process.platform === 'linux')('a process whose main thread has exited', () => {
  // After SIGKILL, every process with threads is in this state for a moment, and still accepts connections.
  test('lives for as long as another thread does', async (context) => {
    needs('python3')(context);
    const code = `import ctypes, threading, time
threading.Thread(target=time.sleep, args=(600,)).start()
ctypes.CDLL(None).pthread_exit(None)`;
    const child = execa('python3', ['-c', code], { detached: true, reject: false });
    onTestFinished(() => void child.kill('SIGKILL'));
    const pid = child.pid!;
    const scanned = () => findNodeProcesses('cluster', [{ name: 'n1', pid }]);
    await expect.poll(() => textOf(`/proc/${pid}/status`), patiently).toContain('Z (zombie)');
    expect(processState(pid)).toBe('running');
    expect(identify(pid)).toMatchObject({ pid });
    expect(scanned()).toMatchObject([{ pid, state: 'running' }]);

    child.kill('SIGSTOP');
    await expect.poll(() => processState(pid), patiently).toBe('stopped');
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect([processState(pid), scanned()]).toEqual(['gone', []]);
  });
});
