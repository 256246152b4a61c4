import { type ComponentChild, options, type VNode } from 'preact';
import { hasRightToLeft, isolated, mapPhrases } from '../data/right-to-left.ts';

/** These have one value, or hold only text. */
const untouched = new Set(['bdi', 'option', 'title']);

/**
 * A browser lays out neighbouring right-to-left phrases as one, so that a key and its value swap places. From this call
 * on, every element isolates each phrase of its text. Markup does that without changing the text that a user copies.
 */
export function isolatePhrases(): void {
  const next = options.vnode;
  options.vnode = (vnode: VNode) => {
    const { type, props } = vnode;
    if (typeof type === 'string' && !untouched.has(type)) props.children = isolatedIn(type, props.children);
    next?.(vnode);
  };
}

function isolatedIn(element: string, child: ComponentChild): ComponentChild {
  if (Array.isArray(child)) return child.map((one) => isolatedIn(element, one));
  if (typeof child !== 'string' || !hasRightToLeft(child)) return child;
  if (element === 'text') return isolated(child);
  return (
    <bdi dir="ltr">
      {mapPhrases(child, (phrase) => (
        <bdi>{phrase}</bdi>
      ))}
    </bdi>
  );
}
