import { useEffect, useState } from 'preact/hooks';

/** The style sheet's colours, for canvases. */
export interface Colours {
  readonly outcome: readonly [ok: string, failed: string, unknown: string];
  readonly violation: string;
  readonly text: string;
  readonly muted: string;
  readonly line: string;
  readonly surface: string;
  readonly lane: string;
  readonly onBar: string;
  readonly match: string;
  readonly quantiles: readonly string[];
  /** The colour of a node state or a fault name. */
  readonly fault: (what: string) => string;
  readonly leader: string;
}

/** The node states. Each has a colour of the same name in the style sheet. */
const states = [
  'killed',
  'paused',
  'cut off',
  'slow links',
  'wrong clock',
  'bad disk',
  'slow',
  'upgraded',
  'removed',
  'repair',
];

/** Returns the current colours, and rerenders when the user switches between light and dark mode. */
export function useColours(): Colours {
  const [colours, setColours] = useState(read);
  useEffect(() => {
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const update = (): void => setColours(read());
    dark.addEventListener('change', update);
    return () => dark.removeEventListener('change', update);
  }, []);
  return colours;
}

/** Custom properties hold `light-dark(...)` unresolved; a real `color` on an element resolves it. */
function read(): Colours {
  const probe = document.body.appendChild(document.createElement('span'));
  const colour = (name: string): string => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const stateColours = new Map(states.map((state) => [state, colour(state.replace(' ', '-'))]));
  const colours: Colours = {
    outcome: [colour('ok'), colour('failed'), colour('unknown')],
    violation: colour('violation'),
    text: colour('text'),
    muted: colour('muted'),
    line: colour('line'),
    surface: colour('surface'),
    lane: colour('lane'),
    onBar: colour('on-bar'),
    match: colour('match'),
    quantiles: [colour('p50'), colour('p95'), colour('p99'), colour('max')],
    fault: (what) => stateColours.get(what) ?? bandColour(what),
    leader: colour('leader-line'),
  };
  probe.remove();
  return colours;
}

/** Derives a stable colour from a fault's name, for faults whose effect on the nodes is unknown. */
function bandColour(fault: string): string {
  let hue = 0;
  for (const character of fault) hue = (hue * 31 + character.codePointAt(0)!) % 360;
  return `hsl(${hue} 45% 42%)`;
}

/** Distinct colours for the lines of a chart. */
export const lineColour = (index: number): string => `hsl(${lineHues[index % lineHues.length]!} 70% 50%)`;
const lineHues = [25, 260, 150, 320, 200, 60, 100, 290];
