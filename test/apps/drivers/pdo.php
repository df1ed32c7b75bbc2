<?php
$env = getenv();
$pdo = new PDO(
    "mysql:host=$env[DB_HOST];port=$env[DB_PORT];dbname=$env[DB_NAME]",
    $env['DB_USER'],
    $env['DB_PASSWORD'],
    $env['SETTING'] === 'native' ? [PDO::ATTR_EMULATE_PREPARES => false] : [],
);

function insert(PDO $pdo, string $name): string
{
    $pdo->prepare('INSERT INTO item (name) VALUES (?)')->execute([$name]);
    return $pdo->lastInsertId();
}

function read(PDOStatement $select, string $id): string
{
    $select->execute([$id]);
    return $select->fetchColumn();
}

function nested(PDO $pdo): void
{
    $pdo->exec('SAVEPOINT nested');
    insert($pdo, 'undone');
    $pdo->exec('ROLLBACK TO nested');
    $pdo->commit();
}

$id = insert($pdo, 'first');
echo "id=$id\n";
$pdo->beginTransaction();
insert($pdo, 'undone');
$pdo->rollBack();
$pdo->beginTransaction();
insert($pdo, 'outer');
nested($pdo);
$pdo->beginTransaction();
nested($pdo);
$select = $pdo->prepare('SELECT name FROM item WHERE id = ?');
echo 'before=', read($select, $id), "\n";
fgets(STDIN);
echo 'after=', read($select, $id), "\n";
