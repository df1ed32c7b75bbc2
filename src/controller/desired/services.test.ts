import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import { ownerReference } from './owner-references.ts';
import { nodesService, primaryService, readService } from './services.ts';

const mysql = aMysql();
const cluster = { app: 'mysql', 'mysql.example.com/cluster': 'db' };

describe('the nodes Service', () => {
  test('names every pod, even while it is not ready', () => {
    // Members must find each other before they can become ready.
    const { metadata, spec } = nodesService(mysql);
    assert.equal(metadata?.name, 'db-nodes');
    assert.deepEqual(spec, {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      ipFamilyPolicy: 'PreferDualStack',
      selector: cluster,
      ports: [{ name: 'mysql', port: 3306, protocol: 'TCP', targetPort: 3306 }],
    });
  });
});

describe('the Service with the cluster’s name', () => {
  test('leads to the primary by its label alone', () => {
    const { metadata, spec } = primaryService(mysql);
    assert.equal(metadata?.name, 'db');
    assert.equal(spec?.clusterIP, undefined);
    assert.equal(spec?.publishNotReadyAddresses, true);
    assert.deepEqual(spec?.selector, { ...cluster, 'mysql.example.com/role': 'primary' });
  });
});

describe('the read Service', () => {
  test('leads to the pods that take reads and are ready', () => {
    const { metadata, spec } = readService(mysql);
    assert.equal(metadata?.name, 'db-read');
    assert.equal(spec?.publishNotReadyAddresses, undefined);
    assert.deepEqual(spec?.selector, { ...cluster, 'mysql.example.com/reads': 'true' });
  });
});

describe('all three Services', () => {
  test('belong to the Mysql', () => {
    for (const service of [nodesService, primaryService, readService].map((make) => make(mysql))) {
      assert.deepEqual(service.metadata?.ownerReferences, [ownerReference(mysql)]);
      assert.equal(service.metadata?.labels?.['app.kubernetes.io/managed-by'], 'mysql-operator');
    }
  });
});
