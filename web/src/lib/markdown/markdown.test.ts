import { describe, expect, it } from 'vitest';
import { type Block, readBlocks, readTyped, type Span } from './blocks';
import { GrowingText } from './growing';
import { plainOf } from './plain';

const blocksOf = (text: string): Block[] => new GrowingText().blocksOf(text);

/** Spans and blocks in a short notation: `kind(content)`. */
const spans = (all: readonly Span[]): string =>
  all.map((span) => (span.kind === 'text' ? span.text : `${span.kind === 'link' ? `link<${span.href}>` : span.kind}(${'text' in span ? span.text : spans(span.spans)})`)).join('');
function block(one: Block): string {
  const blocks = (all: Block[]): string => all.map(block).join(' ');
  if (one.kind === 'paragraph') return spans(one.spans);
  if (one.kind === 'heading') return `h${one.depth}(${spans(one.spans)})`;
  if (one.kind === 'code') return `code<${one.language}>(${one.text})`;
  if (one.kind === 'quote') return `quote(${blocks(one.blocks)})`;
  if (one.kind === 'list') return one.items.map((item) => `${item.number ?? '•'}(${blocks(item.blocks)})`).join('');
  return one.kind === 'table' ? [one.head, ...one.rows].map((row) => `row(${row.map(spans).join(';')})`).join('') : 'rule';
}
const drawn = (text: string): string => blocksOf(text).map(block).join(' ¶ ');

const ARITHMETIC = ['2*r*r + a**2 + b**2', '2 * 3 * 4', '5*3=15 and 4*2=8', '(a+b)*(c+d)*(e+f)', '2*π*r, x²*y²*z', 'v[0]*w[0] + v[1]*w[1]', 'f(*args, **kwargs)'];
const NO_MARKS = [...ARITHMETIC, '*half an action', 'snake_case_name', '5~10 or 20~30', '<b>bold</b> &amp; <!-- more -->'];

describe('an answer', () => {
  it.each([
    ['*She leans in, **very** close.* _warm_ ~~no~~', 'em(She leans in, strong(very) close.) em(warm) del(no)'],
    ['*She writes 2*r*r down.* **A**pple, 这是**重要**的', 'em(She writes 2*r*r down.) strong(A)pple, 这是strong(重要)的'],
    ['One\ntwo  \nthree\r\n\r\nFour', 'One\ntwo\nthree ¶ Four'],
    ['## Bread\n> Slow\n\n---', 'h2(Bread) ¶ quote(Slow) ¶ rule'],
    ['3. a\n   - b\n     - [x] c\n2. d', '3(a •(b •(☑ c)))2(d)'],
    ['- [ ] a\n\n- [x] b', '•(☐ a)•(☑ b)'],
    ['```py\nif a*b*c:\n\tgo(`x`)\n```\n`a*b` \\*', 'code<py>(if a*b*c:\n\tgo(`x`)) ¶ code(a*b) *'],
    ['| a | b |\n|---|--:|\n| 1 | **2** | 3 |', 'row(a;b)row(1;strong(2);3)'],
    ['<div>\n*hi* <img src=x>\n</div>', '<div>\nem(hi) <img src=x>\n</div>'],
    ['[1]: https://a.test/x', '[1]: link<https://a.test/x>(https://a.test/x)'],
    ['![cat](http://a.test/c.png) ![](http://a.test/d) [me](mailto:a@b.test)', 'link<http://a.test/c.png>(cat) link<http://a.test/d>(http://a.test/d) link<mailto:a@b.test>(me)'],
    ['[![cat](http://a.test/c.png)](http://b.test/)', 'link<http://b.test/>(cat)'],
  ])('keeps its shape: %j', (text, shape) => {
    expect(drawn(text)).toBe(shape);
  });

  it.each([...NO_MARKS, '[x](javascript:alert(1))', '[x](JaVa&#9;script:a)', '![x](data:image/png;base64,AA)', '[x](/ops)', '[x](//a.test)', '<ftp://a.test>'])('stays as written: %j', (text) => {
    expect(drawn(text)).toBe(text);
  });

  it.each(['>'.repeat(20_000), '- '.repeat(2_000), '*a **b '.repeat(300)])('that is very deeply nested still shows its words', (marks) => {
    expect(drawn(`${marks}end${' c** d*'.repeat(300)}`)).toContain('end');
  });
});

describe('an answer that is being written', () => {
  const LINES = ['', '', '', 'Some *words*', 'and 2*r*r', '# Head', '#tag', '- item', '- [x] done', '* star', '  - inner', '    deep', '\ttab', '1. one', '12) two', '   more', '> quote', '> - in', '```', '```js', '~~~', '| a | b |', '|---|---|', '|-x', 'c | d', '---', '===', '<div>', '[1]: x', ' ', '-'];

  it('always parses to the same blocks as the same text given all at once', () => {
    let seed = 7;
    const below = (bound: number): number => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed % bound;
    };
    for (let round = 0; round < 300; round++) {
      const lines = Array.from({ length: 14 }, () => `${LINES[below(LINES.length)]}\n`.repeat(below(4) === 0 ? 4 : 1));
      const text = lines.join('');
      const growing = new GrowingText();
      for (let end = 0; end < text.length; end += 1 + below(20)) {
        const part = text.slice(0, end);
        expect(growing.blocksOf(part).map(block), JSON.stringify(part)).toEqual(blocksOf(part).map(block));
      }
    }
  }, 60_000);

  it.each([
    ['paragraphs', '', 'Some *words* and more of them.\n\n'],
    ['a list', 'See:\n', '- Some *words*\n  - and more\n'],
    ['a list with gaps', '', '1. Some *words* and more.\n\n'],
    ['a table', '| a | b |\n|---|---|\n', '| Some *words* | and more |\n'],
    ['all kinds', '', '## Part\n\n> Said\n> twice\n\n- a\n- b\n\n```\ncode\n```\n\n| a |\n|---|\n| 1 |\n\n'],
  ])('is not parsed again from its start: %s', (_, start, part) => {
    const text = start + part.repeat(200);
    let longest = 0;
    const growing = new GrowingText((rest) => {
      longest = Math.max(longest, rest.length);
      return readBlocks(rest);
    });
    for (let end = 0; end < text.length; end += 7) growing.blocksOf(text.slice(0, end));
    expect(longest).toBeLessThan(200);
    expect(growing.blocksOf(text)).toEqual(blocksOf(text));
  });

  it('can be replaced by an unrelated text', () => {
    const growing = new GrowingText();
    growing.blocksOf('One\n\n- a\n- b\n- c\n- d\n- e\n');
    expect(growing.blocksOf('Two').map(block)).toEqual(['Two']);
  });
});

describe('a person’s line', () => {
  it('shows actions and stress as emphasis', () => {
    expect(spans(readTyped('*I wave, **twice**.* Hello'))).toBe('em(I wave, strong(twice).) Hello');
  });

  it.each([...NO_MARKS, '* one\n* two', '# 1\n\n    __init__ `x` \\* [a](http://a.test) *  '])('is otherwise as typed: %j', (text) => {
    expect(spans(readTyped(text))).toBe(text);
  });
});

describe('a preview', () => {
  it('contains the words without their markup', () => {
    const text = '## Bread\n*She leans in, **very** close.* _Warm_\n\n- [flour](http://a.test)\n> `*p*`\n\n| a | b |\n|---|---|\n```py\n# x\n```';
    expect(plainOf(text)).toBe('Bread She leans in, very close. Warm flour *p* a · b # x');
  });

  it.each(NO_MARKS)('leaves %j as it is', (text) => {
    expect(plainOf(text)).toBe(text);
  });
});
