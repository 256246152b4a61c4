import type { Reporter, TestModule } from 'vitest/node';

const intervalMs = 600_000;

/** Names files that do not end. A test's timeout cannot interrupt a loop, and the default reporter lists only finished files. */
export class StuckFiles implements Reporter {
  readonly #timers = new Map<string, NodeJS.Timeout>();

  onTestModuleQueued({ moduleId }: TestModule): void {
    this.#timers.set(moduleId, setInterval(() => console.error(`still running: ${moduleId}`), intervalMs).unref());
  }

  onTestModuleEnd({ moduleId }: TestModule): void {
    clearInterval(this.#timers.get(moduleId));
  }
}
