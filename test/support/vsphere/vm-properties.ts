// The properties of a VM as XML, in the form of vCenter 8.
export type Properties = Readonly<Record<string, string>>

export function disk({
  unit = 0,
  controller = 1000,
  gib = 64,
  type = 'FlatVer2',
  backing = '',
  more = '',
} = {}): string {
  return `<device xsi:type="VirtualDisk"><key>${2 * controller + unit}</key>
    <backing xsi:type="VirtualDisk${type}BackingInfo">${backing}</backing>
    <controllerKey>${controller}</controllerKey><unitNumber>${unit}</unitNumber>
    <capacityInKB>${gib * 2 ** 20}</capacityInKB>${more}</device>`
}

export function hardware(more: string): Properties {
  return { 'config.hardware': `<numCPU>2</numCPU><memoryMB>4096</memoryMB>${more}` }
}

export const RUNNING_VM: Properties = {
  name: 'w-1',
  'config.uuid': '4213c0de-3a9e-4d61-8c27-5e0a4b9d1f36',
  'config.memoryAllocation': '<reservation>0</reservation><limit>-1</limit>',
  'runtime.powerState': 'poweredOn',
  'runtime.connectionState': 'connected',
  'guest.toolsRunningStatus': 'guestToolsRunning',
  rootSnapshot: '',
  ...hardware(disk()),
}

export const NONPERSISTENT: Properties = hardware(disk({ backing: '<diskMode>independent_nonpersistent</diskMode>' }))
export const XSI = 'xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"'
