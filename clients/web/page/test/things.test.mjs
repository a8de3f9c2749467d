// What the page decides about secrets and configs, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextVersion, progressOf, usesIn } from '../src/secrets/versions.js';

/** @param {string} Name @param {Record<string, string>} [Labels] */
const stored = (Name, Labels = {}) => ({ ID: 'id-' + Name, CreatedAt: '2026-01-01T00:00:00Z', Spec: { Name, Labels } });

test('a new version has a free name, and belongs to the same stack and file', () => {
    const stack = { 'com.docker.stack.namespace': 'shop' };
    const labels = { ...stack, 'io.panal.version-of': 'shop_key' };
    const all = [stored('shop_key', stack), stored('shop_key_v7', labels), stored('shop_key_v8')];
    assert.deepEqual(nextVersion(all[0], all), { Name: 'shop_key_v9', Labels: labels, Templating: undefined });
    assert.equal(nextVersion(stored('x'.repeat(64)), []).Name, 'x'.repeat(61) + '_v2');
});

test('a rotation keeps the file, and reaches the repository of a volume', () => {
    const File = { Name: 'key', UID: '7', Mode: 256 };
    const Labels = { 'com.docker.stack.namespace': 'shop', 'io.panal.backup.to': 'key' };
    const ContainerSpec = { Secrets: [{ SecretName: 'shop_key', SecretID: 'old', File }], Mounts: [{ Source: 'db', VolumeOptions: { Labels } }] };
    const uses = usesIn('secrets', { ContainerSpec }, [stored('key'), stored('shop_key')]);
    assert.deepEqual(uses.map((use) => use.name), ['shop_key', 'shop_key']);
    uses.forEach((use) => use.change(stored('next')));
    assert.deepEqual(ContainerSpec.Secrets, [{ SecretName: 'next', SecretID: 'id-next', File: { Name: 'key', UID: '7', Mode: 256 } }]);
    assert.equal(Labels['io.panal.backup.to'], 'next');
});

test('a rotation is done only when no task has an earlier version', () => {
    assert.equal(progressOf(['new'], ['new'], 'new', { condition: 'healthy', update: 'completed' }), 'done');
    assert.equal(progressOf(['new'], ['old'], 'new', { condition: 'healthy', update: '' }), 'updating');
    assert.equal(progressOf(['new'], ['old'], 'new', { condition: 'paused', update: 'paused' }), 'failing');
    assert.equal(progressOf(['old'], ['old'], 'new', { condition: 'healthy', update: 'rollback_completed' }), 'rolledBack');
});
