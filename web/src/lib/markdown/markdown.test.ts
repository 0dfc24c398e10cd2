// @vitest-environment jsdom

import { describe, expect, it } from 'vitest';
import { marked, visibleParts } from '../conversations/snippet';
import { spokenPieces } from '../voice/spoken';
import { type Block, readBlocks, readTyped, type Span } from './blocks';
import { type Phrase, phrasesOf } from './emphasis';
import { withLiteralNames } from './entities';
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
  if (one.kind === 'fold') return `${one.isOpen ? 'open' : 'fold'}<${spans(one.summary)}>(${blocks(one.blocks)})`;
  if ('blocks' in one) return `${one.kind}(${blocks(one.blocks)})`;
  if (one.kind === 'list') return one.items.map((item) => `${item.number ?? '•'}(${blocks(item.blocks)})`).join('');
  return one.kind === 'table' ? [one.head, ...one.rows].map((row) => `row(${row.map(spans).join(';')})`).join('') : 'rule';
}
const drawn = (text: string): string => blocksOf(text).map(block).join(' ¶ ');

const ARITHMETIC = ['2*r*r + a**2 + b**2', '2 * 3 * 4', '5*3=15 and 4*2=8', '(a+b)*(c+d)*(e+f)', '2*π*r, x²*y²*z', 'v[0]*w[0] + v[1]*w[1]', 'f(*args, **kwargs)'];
const NO_TAGS = ['Vec<String>, Box<U> and Option<Table>', 'a < b, a<b and c>d', 'I <3 you >_<', '<sighs> Fine.', '<I think so>', '<a long pause>', 'Put <style> before a <div> or </head> tag.', 'cat <input> R&D &what;'];
const NO_MARKS = [...ARITHMETIC, '*half an action', 'snake_case_name', '5~10 or 20~30', ...NO_TAGS];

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

describe('HTML in an answer', () => {
  it.each([
    ['<details><summary>Stats</summary>Coins 3</details>', 'fold<Stats>(Coins 3)'],
    ['Hi\n<details open>\n<summary> <b>A</b> *b* </summary>\n- c\n- d\n</details>\n*Bye*', 'Hi ¶ open<strong(A) em(b)>(•(c)•(d)) ¶ em(Bye)'],
    ['<details>\n\n# A\n\n<DETAILS><summary>B</summary>\n\nc\n\n</DETAILS>\n\nd</details>', 'fold<Details>(h1(A) fold<B>(c) d)'],
    ['Hi <details><summary>Cut</summary>off <span style="col', 'Hi ¶ fold<Cut>(off)'],
    ['<details><summary>A</summary>```\n<b>x</b>\n```</details>b', 'fold<A>(code<>(<b>x</b>)) ¶ b'],
    ['<div\n  style="a: b">\n\n    **A**<br>\n    <i>b</i>\n\n    - c\n      - d\n    <p>\n        e\n    </p>\n</div>', 'strong(A)\nem(b) ¶ •(c •(d)) ¶ e'],
    ['A\n\n    <div>\n        b\n    </div>', 'A ¶ b'],
    ['*a <b>b</b>* <u>*"c"*</u> <s>d</s><small>e</small><sub>f</sub><sup>g</sup>', 'em(a strong(b)) u(em("c")) del(d)small(e)sub(f)sup(g)'],
    ['<center><font color=red>A</font> <span style="x" onclick="a>b">b</span></center><hr/>c<BR>d', 'centred(A b) ¶ rule ¶ c\nd'],
    ['<div style="display:flex"><span>HP 9</span><span>MP <progress value="3" max="5"></progress></span></div>', 'HP 9 MP 3/5'],
    ['She leaves.\n---\nHP 9', 'She leaves. ¶ rule ¶ HP 9'],
    ['<i>a\n\nb</i>', 'em(a) ¶ em(b)'],
    ['<b><i>a</b></i> b</div>', 'strong(em(a)) b'],
    ['<table><caption>A</caption>\n<tr><th>b<th>c<tr><td colspan=2> *d* </table>', 'A ¶ row(b;c)row(em(d);)'],
    ['<table><tr><td><details>a</details></td></tr></table>', 'fold<Details>(a)'],
    ['| a |\n|---|\n| b<br>c |', 'row(a)row(b\nc)'],
    ['<h3>A</h3><ol start="2">\n<li>b<li>c</ol>', 'h3(A) ¶ 2(b)3(c)'],
    ['<status>\n    <title>Sir</title><状态>3</状态>\n    Vec<String>\n</status>', 'Sir 3\nVec<String>'],
    ['&lt;b&gt;a&lt;/b&gt; &#x2665; &#99999999; `&amp;`', '<b>a</b> ♥ &#99999999; code(&amp;)'],
    ['<img src="http://a.test/c" alt="cat"> <img src=x onerror="y()" alt=dog>', 'link<http://a.test/c>(cat) dog'],
    ['<a href="http://a.test/">a</a> <a href="javascript:x()">b</a> <a href="/ops">c</a><iframe src="/"></iframe>', 'link<http://a.test/>(a) b c'],
    ['<b>a</b> `<!-- b -->`\n```\n<style>c</style>\n```\nd\n\n    e("<i>f</i>")', 'strong(a) code(<!-- b -->) ¶ code<>(<style>c</style>) ¶ d ¶ code<>(e("<i>f</i>"))'],
    ['<pre><code>a &lt; *b*\n  Vec<T></code></pre>', 'code<>(a < *b*\n  Vec<T>)'],
    ['a <!-- x --> b\n  <!-- y -->\nc', 'a b\nc'],
  ])('keeps its shape: %j', (text, shape) => {
    expect(drawn(text)).toBe(shape);
  });

  it.each(['<div>', '<b>', '<details open>', '<table><tr><td>'])('still shows its words inside thousands of %s', (tag) => {
    expect(drawn(`${tag.repeat(3_000)}end`)).toContain('end');
  });

  it('is read aloud and previewed without its tags and closed folds', () => {
    const text = '<p>Come <b>in</b>.</p><details><summary>Stats</summary>Coins 3</details>';
    expect(spokenPieces(text)).toEqual(['Come in.']);
    expect([plainOf(text), plainOf(text, { opensFolds: true })]).toEqual(['Come in. Stats', 'Come in. Stats Coins 3']);
  });
});

describe.each([
  'Hello. <!-- secret -->',
  '<!-- secret\r\n\r\n```\n<b>*secret*</b> -->\nHello.',
  'Hello.\n\n    <!-- secret -->',
  'Hello. <!-- secret, cut off',
  '<style>\n.secret > b {}\n\n.secret {}\n</style>Hello.',
  'Hello. <script>secret()</script>',
  '<div style="display: none"><div>secret</div>secret</div>Hello.',
])('what is hidden in %j', (text) => {
  it('never shows while the answer is written', () => {
    const growing = new GrowingText();
    for (let end = 0; end <= text.length; end++) {
      expect('Hello.').toContain(growing.blocksOf(text.slice(0, end), true).map(block).join('').trim());
    }
  });

  it('is in no answer, preview, transcript, search result or speech', () => {
    const found = visibleParts(text, marked('…secret', [{ start: 1, end: 7 }])).map((part) => part.text);
    expect([drawn(text).trim(), plainOf(text), ...phrasesOf(text), ...found, ...spokenPieces(text)]).toEqual(Array(5).fill('Hello.'));
  });
});

describe('a line of a transcript', () => {
  const phrases = (all: Phrase[]): string => all.map((one) => (typeof one === 'string' ? one : `${one.kind}(${phrases(one.phrases)})`)).join('');

  it('shows actions and stress as emphasis', () => {
    expect(phrases(phrasesOf('*I wave, **twice**.* **Oh** ***no*** `*p*`'))).toBe('em(I wave, strong(twice).) strong(Oh) strong(em(no)) `*p*`');
  });

  it.each(NO_MARKS)('leaves %j as it is', (text) => {
    expect(phrasesOf(text)).toEqual([text]);
  });
});

describe('an answer that is being written', () => {
  const LINES = ['', '', '', 'Some *words*', 'and 2*r*r', '# Head', '#tag', '- item', '- [x] done', '* star', '  - inner', '    deep', '\ttab', '1. one', '12) two', '   more', '> quote', '> - in', '```', '```js', '~~~', '| a | b |', '|---|---|', '|-x', 'c | d', '---', '===', '<!-- x -->', '[1]: x', ' ', '-'];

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

  it.each([...NO_MARKS, '<b>bold</b> &amp; <!-- more -->', '* one\n* two', '# 1\n\n    __init__ `x` \\* [a](http://a.test) *  '])('is otherwise as typed: %j', (text) => {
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

describe('a name in a greeting', () => {
  it.each(['<u>Ann</u>', '*Ann*', '`Ann`', '[Ann](b)', 'Ann & Bo $&'])('is shown as it was typed: %s', (name) => {
    expect(drawn(withLiteralNames(`*waves* Hello, ${name}!`, [name, null]))).toBe(`em(waves) Hello, ${name}!`);
  });
});
