import { z } from 'zod';

const amount = z.number().nonnegative();

/** What a trial measured, in real time. A figure is absent if it does not apply, or the trial ended before it. */
export const trialResultSchema = z.object({
  speed: z.int().positive(),
  /** Of the machine that ran it. */
  cores: amount,
  /** Why the cluster did not start, or what went wrong without a fault. */
  problem: z.string().optional(),
  /** The kind of a suspect that lasted. It says nothing about the pace. */
  suspect: z.string().optional(),
  /** Why the trial was made on proxies instead of namespaces. The runs then use proxies too. */
  whyProxies: z.string().optional(),
  startMs: amount.optional(),
  restartMs: amount.optional(),
  failoverMs: amount.optional(),
  /** The CPU usage of all nodes and their tracers, without clients. */
  idleCores: amount.optional(),
  /** The same under load, with the clients and the harness, and the CPU time of the nodes until they were ready. */
  loadCores: amount.optional(),
  startCpuMs: amount.optional(),
  /** From the end of the load to the verdict. */
  afterLoadMs: amount.optional(),
  /** The faults that would miss the system. */
  blind: z.array(z.object({ name: z.string(), reason: z.string(), remedy: z.string() })).optional(),
  /** Completed operations per second, if the cluster could not keep up with the load. */
  maxRate: amount.optional(),
  /** The 95th percentile of the successful operations. */
  latencyMs: amount.optional(),
  /** The size of the largest string that the system stored as a value; 0 if it stored none. */
  valueBytes: amount.optional(),
  /** What happened to the next size. */
  valueLimit: z.string().optional(),
  /** The share of the operations that did not succeed. */
  errorShare: amount.optional(),
});

export type TrialResult = z.infer<typeof trialResultSchema>;
