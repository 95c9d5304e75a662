import { expect, it } from 'vitest'
import { z } from 'zod'
import { read } from '../../../src/spec/read.ts'
import { problemsOf } from './requests.ts'

it.each<[string, z.ZodType, unknown]>([
  ['is missing; it must be an object', z.object({}), undefined],
  ['is missing; it must be a list', z.array(z.string()), undefined],
  ['must be text, not a number', z.string(), 7],
  ['must be a number, not text', z.number(), 'seven'],
  ['must be true or false, not null', z.boolean(), null],
  ['must be stop or force', z.enum(['stop', 'force']), 'go'],
  ['must be rest', z.literal('rest'), 'all'],
  ['must be true', z.literal(true), false],
  ['must be the name of a size', z.string('must be the name of a size'), 7],
  ['must be at least 1', z.int().min(1), 0],
  ['must be at most 200', z.int().max(200), 201],
  ['must be an integer, not a number', z.int(), 1.5],
  ['must not be empty', z.string().min(1), ''],
  ['must not be empty', z.array(z.string()).min(1), []],
])('InvalidSpec describes a wrong value in plain words: %s', (words, schema, given) => {
  expect(problemsOf(read(schema, given)).map(({ what }) => what)).toEqual([words])
})
