/** A copy of the system file without secrets, with which the run can be replayed on another machine. */
import { basename } from 'node:path';
import { isPair, isScalar, isSeq, parseDocument, visit } from 'yaml';
import { systemFileOf } from '../../config/systems.ts';
import type { ViolationRecord } from '../../store/violation-record.ts';
import { readTextFile } from '../../support/text-file.ts';
import type { Redactor } from '../recording/redactor.ts';

export function definitionsOf(system: string, redactor: Redactor): Pick<ViolationRecord, 'definitions'> {
  const path = systemFileOf(system);
  if (path === undefined) return {};
  const text = readTextFile(path, 'system file');
  const redacted = /\.[cm]?[jt]s$/.test(path) ? redactor.content(text, 'own') : redactYaml(text, redactor);
  return redacted === undefined ? {} : { definitions: { [basename(path)]: redacted } };
}

/** These sections have expressions and the names of variables, such as `token: body.token`, and no credentials. */
const expressionFields = ['answers', 'secrets'];
const templates = /\{\{.*?\}\}/gs;

/** Comments are dropped, because no name marks a secret in them. Undefined if the file is no longer valid. */
export function redactYaml(text: string, redactor: Redactor): string | undefined {
  const document = parseDocument(text);
  if (document.errors.length > 0) return undefined;
  Object.assign(document, { comment: null, commentBefore: null });
  visit(document, {
    Node(place, node, ancestors) {
      Object.assign(node, { comment: null, commentBefore: null });
      if (!isScalar(node) || place === 'key' || !['string', 'number'].includes(typeof node.value)) return;
      const keys = ancestors.filter(isPair).map(({ key }) => String(key));
      const parent = ancestors.at(-1);
      const previous = isSeq(parent) ? String(parent.items[Number(place) - 1]) : '';
      const value = String(node.value);
      const isArgument = /^--?[\w.-]+$/.test(previous) && !value.startsWith('-');
      // The values of an option have the option's name.
      const name = isArgument ? previous : (keys.findLast((key) => key !== 'default' && key !== 'values') ?? '');
      if (keys.at(-2) === 'environment' && !value.includes('{{')) redactor.learnEnvironment({ [name]: value });
      const redacted = keys.some((key) => expressionFields.includes(key))
        ? redactor.text(value, 'own')
        : keepingTemplates(value, (literal) => redactor.setting(name, literal));
      if (redacted !== value) Object.assign(node, { value: redacted, type: 'QUOTE_DOUBLE' });
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** A template only refers to a secret, so the text around it is redacted by itself. */
function keepingTemplates(value: string, redact: (text: string) => string): string {
  const found = value.match(templates) ?? [];
  return value
    .split(templates)
    .map((literal, at) => (/^(Basic|Bearer)?\W*$/.test(literal) ? literal : redact(literal)) + (found[at] ?? ''))
    .join('');
}
