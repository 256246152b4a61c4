/** What a power loss does to the unsynced changes. See docs/reference/crash-points.md. */
export const losses = ['lose-all', 'reorder', 'tear', 'zero-tail', 'empty-rename'] as const;
export type Loss = (typeof losses)[number];

export const isLoss = (effect: string): effect is Loss => losses.includes(effect as Loss);
