/** Draws tables that share some columns, with foreign keys, generated columns, checks and triggers. */
import type { Random } from '../../../support/random.ts';

/** A foreign key. Each of `columns` refers to the parent's column at the same place in `references`. */
export interface Link {
  readonly parent: Table;
  readonly columns: readonly string[];
  readonly references: readonly string[];
}

export interface Table {
  readonly name: string;
  readonly links: Link[];
}

export interface Schema {
  readonly prefix: string;
  readonly tables: readonly Table[];
  readonly statements: readonly string[];
}

const CODE = 'VARCHAR(24) CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci';
const TYPES: Readonly<Record<string, string>> = { id: 'INT', code: CODE, tenant: 'INT' };

/** What a foreign key refers to: the primary key, a unique text, a pair, or a column that is not unique. */
const REFERENCES = [['id'], ['id'], ['id'], ['code'], ['code'], ['tenant', 'id'], ['tenant']];
const ACTIONS = ['CASCADE', 'CASCADE', 'CASCADE', 'SET NULL', 'SET NULL', 'RESTRICT', 'NO ACTION'];

/** Expressions for generated columns, with their types. */
export const EXPRESSIONS: readonly (readonly [string, string])[] = [
  ['DECIMAL(14, 2)', 'amount * v'],
  ['VARCHAR(80)', 'LOWER(note)'],
  ['CHAR(64)', 'SHA2(note, 256)'],
  ['VARCHAR(40)', "doc ->> '$.state'"],
  ['INT', 'IF(v > 50, NULL, v)'],
  ['INT', 'YEAR(due)'],
];
/** Expressions whose result depends on a setting of the session. */
const SESSION_EXPRESSIONS: typeof EXPRESSIONS = [
  ['DATE', 'DATE(at)'],
  ['INT', 'HOUR(at)'],
  ['DOUBLE', 'v / 7'],
  ['INT', 'WEEK(due)'],
  ['VARCHAR(40)', "DATE_FORMAT(due, '%M')"],
];

const EXTRAS = [
  'CHECK (v >= 0)',
  'CHECK (amount < 100000)',
  "CHECK (note <> '') NOT ENFORCED",
  'KEY (v, due)',
  'KEY (note(4))',
  'KEY ((v % 10))',
  "KEY ((CAST(doc -> '$.tags' AS UNSIGNED ARRAY)))",
  "state ENUM('new', 'paid', 'gone') NOT NULL DEFAULT 'new'",
  'token BINARY(16) DEFAULT (UUID_TO_BIN(UUID()))',
  'changed TIMESTAMP(6) DEFAULT CURRENT_TIMESTAMP(6) ON UPDATE CURRENT_TIMESTAMP(6)',
  'ratio FLOAT DEFAULT 0.1 INVISIBLE',
];

/** Draws a schema. A harmless one has nothing that is known to be applied differently. */
export function drawSchema(random: Random, prefix: string, isHarmless: boolean): Schema {
  const tables: Table[] = [];
  const statements = [
    'SET restrict_fk_on_non_standard_key = OFF',
    `CREATE TABLE ${prefix}audit (id BIGINT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(80), row_id INT, at DATETIME(6))`,
    `CREATE TABLE ${prefix}totals (tenant INT PRIMARY KEY, total BIGINT NOT NULL)`,
  ];
  for (let left = 4 + random.below(3); left > 0; left--) {
    const table: Table = { name: `${prefix}t${tables.length}`, links: [] };
    const parts = [...commonParts(random), ...generatedParts(random, isHarmless)];
    for (let n = tables.length === 0 ? 0 : 1 + random.below(2); n > 0; n--)
      parts.push(...linkParts(random, table, random.chance(0.15) ? table : random.pick(tables), isHarmless));
    const options = random.pick([
      '',
      '',
      'CHARSET = latin1',
      'ROW_FORMAT = COMPACT',
      'AUTO_INCREMENT = 1000',
    ]);
    statements.push(`CREATE TABLE ${table.name} (${parts.join(', ')}) ${options}`);
    if (random.chance(0.6)) statements.push(drawTrigger(random, prefix, table, `${table.name}_trigger`));
    tables.push(table);
  }
  return { prefix, tables, statements };
}

const commonParts = (random: Random): string[] => [
  'id INT AUTO_INCREMENT PRIMARY KEY',
  'tenant INT NOT NULL DEFAULT 1',
  `code ${CODE} NOT NULL UNIQUE`,
  'v INT NOT NULL DEFAULT 0',
  'amount DECIMAL(10, 2)',
  `note ${random.pick(['VARCHAR(60)', 'CHAR(60)', 'TEXT'])}`,
  'at TIMESTAMP NULL',
  'due DATETIME',
  'doc JSON',
  'UNIQUE (tenant, id)',
  ...EXTRAS.filter(() => random.chance(0.3)),
];

function generatedParts(random: Random, isHarmless: boolean): string[] {
  return Array.from({ length: random.below(3) }, (_, n) => {
    const [type, expression] = random.pick(
      !isHarmless && random.chance(0.1) ? SESSION_EXPRESSIONS : EXPRESSIONS,
    );
    const column = `g${n} ${type} AS (${expression}) ${random.pick(['STORED', 'VIRTUAL'])}`;
    return random.chance(0.4) ? `${column}, KEY (g${n})` : column;
  });
}

function linkParts(random: Random, table: Table, parent: Table, isHarmless: boolean): string[] {
  const references = isHarmless ? ['id'] : random.pick(REFERENCES);
  const columns = references.map((column) => `p${table.links.length}_${column}`);
  table.links.push({ parent, columns, references });
  return [
    ...columns.map((column, at) => `${column} ${TYPES[references[at] ?? '']}`),
    `FOREIGN KEY (${columns}) REFERENCES ${parent.name} (${references})` +
      ` ON DELETE ${random.pick(ACTIONS)} ON UPDATE ${random.pick(ACTIONS)}`,
  ];
}

/** Draws a trigger that fills in a column, keeps an audit trail or maintains a total. */
export function drawTrigger(random: Random, prefix: string, { name }: Table, trigger: string): string {
  const event = random.pick(['INSERT', 'UPDATE', 'DELETE']);
  const row = event === 'DELETE' ? 'OLD' : 'NEW';
  const [time, body] = random.pick([
    [
      'AFTER',
      `INSERT INTO ${prefix}audit (what, row_id, at) VALUES ('${event} ${name}', ${row}.id, SYSDATE(6))`,
    ],
    [
      'AFTER',
      `INSERT INTO ${prefix}totals VALUES (${row}.tenant, ${row}.v) ON DUPLICATE KEY UPDATE total = total + ${row}.v`,
    ],
    event === 'DELETE'
      ? ['BEFORE', `DELETE FROM ${prefix}audit WHERE row_id = OLD.id`]
      : ['BEFORE', 'SET NEW.due = COALESCE(NEW.due, NOW()), NEW.note = TRIM(NEW.note)'],
  ]);
  return `CREATE TRIGGER ${trigger} ${time} ${event} ON ${name} FOR EACH ROW ${body}`;
}
