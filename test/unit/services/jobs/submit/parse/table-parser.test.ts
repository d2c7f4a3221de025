import { describe, expect, it } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import { findColumn, readTable } from '../../../../../../src-main/services/jobs/submit/parse/table-parser.ts';

const names = ['name', 'city'];
const people = [
  ['Anna', 'Köln'],
  ['Bob', 'Bern, CH'],
];

describe('a table', () => {
  it.each([
    ['with commas', 'name,city\nAnna,Köln\nBob,"Bern, CH"\n'],
    ['with semicolons, Windows line ends and no last one', 'name;city\r\nAnna;Köln\r\nBob;Bern, CH'],
    ['that says its separator', 'sep=;\r\nname;city\r\nAnna;Köln\r\nBob;Bern, CH\r\n'],
    ['with tabs', 'name\tcity\nAnna\tKöln\nBob\tBern, CH\n'],
    ['with quotes around all and a byte order mark', '\ufeff"name","city"\n"Anna","Köln"\n"Bob","Bern, CH"\n'],
    ['with a space behind each separator', 'name, city\nAnna, Köln\nBob, "Bern, CH"\n'],
    ['with empty rows', '\nname,city\n,\nAnna,Köln\n\n"Bob","Bern, CH"\n,,\n'],
    ['with a title above', 'People of 2024,\n,\nname,city\nAnna,Köln\nBob,"Bern, CH"\n'],
    ['of JSON lines', '{"name": "Anna", "city": "Köln"}\r\n\r\n{"city": "Bern, CH", "name": "Bob"}'],
    ['as a JSON array', ' [{"name": "Anna", "city": "Köln"}, {"name": "Bob", "city": "Bern, CH"}]\n'],
  ])('%s is read', (_how, text) => {
    expect(readTable(text)).toMatchObject({ columns: names, rows: people });
  });

  it('keeps every cell as it is', () => {
    const text = 'a,b\n" x ","say ""hi""\nthere"\n007,1.50\n$(rm -rf),{b}\n';
    expect(readTable(text).rows).toEqual([
      [' x ', 'say "hi"\nthere'],
      ['007', '1.50'],
      ['$(rm -rf)', '{b}'],
    ]);
    expect(readTable('{"id": 12345678901234567890, "on": true, "no": null, "of": {"x": 1.5}}').rows).toEqual([
      ['12345678901234567890', 'true', '', '{"x":1.5}'],
    ]);
  });

  it('may have one column, and a decimal comma beside semicolons', () => {
    expect(readTable('name\nAnna\nBob, jr\nCarl\n')).toMatchObject({
      columns: ['name'],
      rows: [['Anna'], ['Bob, jr'], ['Carl']],
    });
    expect(readTable('name;price\na;1,5\nb;2,5\n').rows).toEqual([
      ['a', '1,5'],
      ['b', '2,5'],
    ]);
  });

  it('reports a line that it treated as a title', () => {
    expect(english(readTable('Report\nname,city\nAnna,Bonn\n').remarks)).toEqual([
      'Taken as a title above the table, not as a row: “Report”.',
    ]);
  });

  it('reports a row that is too short, such as a footnote', () => {
    expect(english(readTable('name,city\nAnna,\nBob,Bern\n(2 rows)\n').remarks)).toEqual([
      'Line 4 has too few cells: it still gets a task, with empty values.',
    ]);
  });

  it.each([
    ['name,weight\nCleo,unknown\nAnna,61\nBob,80.5\n', 'Line 2 has text where all others have numbers', 3],
    ['pooling,width\nmean,64\nmax,64\nsum,64\n', 'Line 4 looks like the sum of the others', 3],
    ['name,city\nAnna,Bonn\nBob ,Bern\n', 'Line 3 has spaces before or after a value', 2],
  ])('keeps a suspicious row and warns about it: %j', (text, remark, count) => {
    const { rows, remarks } = readTable(text);
    expect(english([rows.length, remarks])).toEqual([count, [expect.stringContaining(remark)]]);
  });

  it.each([
    'name, weight\nAnna, 61\nBob, 80\nCleo, 55\n',
    'firm,rank\nTotal,1\nShell,2\n',
    'name,weight\nAnna,\nBob,80\nCleo,55\n',
  ])('does not warn about ordinary rows: %j', (text) => {
    expect(readTable(text).remarks).toEqual([]);
  });

  it.each([
    '```csv\nname,city\nAnna,Bonn\n```\n',
    '```\r\nname;city\r\nAnna;Bonn\r\n```',
    '```json\n{"name": "Anna", "city": "Bonn"}\n```\n\n',
  ])('reads a table inside a Markdown code fence: %j', (text) => {
    expect(english(readTable(text))).toMatchObject({
      columns: ['name', 'city'],
      rows: [['Anna', 'Bonn']],
      remarks: [],
    });
  });

  it.each([
    ['```\nname,city\nBob,Bern\nAnna,Köln,DE\n```\n', 'Line 4 has 3 cells, but line 2 names 2 columns.'],
    ['name,city\n', 'The table has no rows'],
    ['name,city\nAnna,Köln\nBob,Bern,CH\n', 'Line 3 has 3 cells, but line 1 names 2 columns.'],
    ['sep=,\nname,city\nAnna,"Kö"ln\n', 'Line 3: a quote is misplaced.'],
    ['name,city\nAnna,"Köln\nBob,Bern\n', 'A quote is opened and never closed.'],
    ['a;b,c\n1;2,3\n', 'The cells may be separated by “,” or by “;”.'],
    ['{"name": "Anna"}\n{"name": \n', 'Line 2 is not valid JSON.'],
    ['[{"name": "Anna"}, 7]', 'Entry 2 is not a JSON object.'],
    ['{"name": "\\u0000"}', 'A cell contains a NUL character'],
  ])('%j is refused with its cause', (text, words) => {
    expect(() => readTable(text)).toThrow(words);
  });

  it('finds its columns by name, case-insensitively if unambiguous, and by number', () => {
    const table = readTable('Name,name,First City,,x\na,b,c,d,e\n');
    expect(['name', 'Name', 'first city', '4', 'X', '6', 'other', ''].map((name) => findColumn(table, name))).toEqual([
      1,
      0,
      2,
      3,
      4,
      null,
      null,
      null,
    ]);
    expect(() => findColumn(table, 'NAME')).toThrow('Several columns are called NAME.');
  });
});
