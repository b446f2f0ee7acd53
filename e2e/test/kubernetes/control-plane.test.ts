import { expect, test } from 'vitest'
import { ControlPlane, controlPlaneMissing } from '../support/kubernetes/control-plane.js'

test('the control plane of the tests refuses a pod that breaks the restricted standard', async ({ skip }) => {
  skip(controlPlaneMissing !== undefined, controlPlaneMissing)
  await using plane = await ControlPlane.start()
  await plane.createNamespace('strict')
  await plane.kubectl(['run', 'plain', '--image=gomq'])
  await expect(plane.kubectl(['run', 'plain', '--image=gomq', '--namespace=strict'])).rejects.toThrow('PodSecurity')
  expect(await plane.helm(['list', '--short'])).toBe('')
})
