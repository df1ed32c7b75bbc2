/**
 * Lists ALTER TABLE statements, and whether each is unsafe to replay from the binlog. Unit tests read them
 * from synthetic events, and test/mysqld from the binlogs of real servers.
 */
const KEYED = '(id INT PRIMARY KEY, v INT)';
const KEYLESS = '(id INT NOT NULL, v INT)';
const MEMORY = `${KEYED} ENGINE = MEMORY`;

/**
 * Each case has the definition of the table `t`, an ALTER TABLE and, if that statement is unsafe to replay
 * from the binlog, the reason.
 */
export const ALTERS: readonly (readonly [string, string, string?])[] = [
  [MEMORY, 'ALTER TABLE t ENGINE = InnoDB', 'engine'],
  [MEMORY, "/* it's time */ alter table `app` . `t` add w int, engine 'innodb'", 'engine'],
  [MEMORY, '/*!50100 ALTER TABLE t */ /*!50100 ENGINE=`InnoDB`*/', 'engine'],
  [MEMORY, "ALTER TABLE t COMMENT 'it\\'s' ENGINE InnoDB, RENAME TO u", 'engine'],
  [MEMORY, 'ALTER TABLE t ENGINE = InnoDB PARTITION BY HASH (id) PARTITIONS 2', 'engine'],
  [MEMORY, 'ALTER TABLE t ADD engine INT'],
  [MEMORY, "ALTER TABLE t COMMENT 'ENGINE = InnoDB' /* ENGINE = InnoDB */ -- ENGINE = InnoDB\n, ADD w INT"],
  [MEMORY, "ALTER TABLE t ENGINE = 'heap'"],
  [KEYED, 'ALTER TABLE t ENGINE = MEMORY'],
  [KEYED, 'ALTER TABLE t ENGINE = InnoDB'],
  [KEYED, 'ALTER TABLE t ENGINE = InnoDB, ALGORITHM = COPY'],
  [KEYED, 'ALTER TABLE t ENGINE = InnoDB, RENAME TO u'],
  [KEYED, 'ALTER TABLE t ADD w DATETIME(6) DEFAULT NOW(6), ENGINE = InnoDB'],
  [KEYED, 'ALTER TABLE t PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9) ENGINE = InnoDB)'],
  [
    `${KEYED} PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9))`,
    'ALTER TABLE t ADD PARTITION (PARTITION q VALUES LESS THAN (99) ENGINE = InnoDB)',
  ],
  [KEYED, 'ALTER TABLE t DISCARD TABLESPACE'],
  [KEYED, 'ALTER TABLE t ADD import INT, ADD serial INT, ADD KEY (serial, v)'],
  [KEYLESS, 'ALTER TABLE t ADD COLUMN n INT AUTO_INCREMENT PRIMARY KEY FIRST', 'numbering'],
  [KEYLESS, 'ALTER TABLE t ADD n SERIAL', 'numbering'],
  [KEYLESS, 'ALTER TABLE t MODIFY v INT AUTO_INCREMENT, ADD PRIMARY KEY (v)', 'numbering'],
  [KEYLESS, 'ALTER TABLE t ADD PRIMARY KEY (id), AUTO_INCREMENT = 7'],
  [KEYED, 'ALTER TABLE t MODIFY id INT NOT NULL AUTO_INCREMENT, AUTO_INCREMENT=7'],
  [KEYED, 'ALTER TABLE t DROP PRIMARY KEY, ADD n INT AUTO_INCREMENT PRIMARY KEY', 'numbering'],
  [
    '(id INT AUTO_INCREMENT PRIMARY KEY)',
    'ALTER TABLE t CHANGE id old INT NOT NULL, DROP PRIMARY KEY, ADD id BIGINT AUTO_INCREMENT PRIMARY KEY FIRST',
    'numbering',
  ],
  [KEYED, 'ALTER TABLE t DROP PRIMARY KEY, ADD PRIMARY KEY (id DESC)'],
];
