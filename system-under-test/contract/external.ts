export const hookNames = ['kill', 'start', 'pause', 'resume', 'cut', 'heal', 'probe'] as const;
export type HookName = (typeof hookNames)[number];

/** A cluster that is managed outside the harness. */
export interface External {
  /** The URLs of n1, n2, and so on. */
  readonly urls: readonly string[];
  readonly hooks: readonly HookName[];
  /** Working directory of the hook commands. */
  readonly folder?: string;
  /** Returns the shell command that applies the hook to a node, or to the link between two nodes. */
  hook(name: HookName, about: Readonly<Record<string, string>>): Promise<string>;
}
