"""serve.py CERT KEY: runs fakepve on a free local port. Each line of stdin is Python, and gets one line of JSON."""
import asyncio
import json
import re
import sys

from fakepve import FakePve
from fakepve.model import PveError, TaskError
from fakepve.server import ok
from fakepve.shapes import PRIVILEGES

RIGHTS = 'VM.Audit VM.PowerMgmt VM.Config.CPU VM.Config.Memory VM.Config.Disk Datastore.AllocateSpace Sys.Audit'


class Proxmox(FakePve):
    """Adds what fakepve 0.5.0 lacks, after API2/Qemu.pm and QemuServer.pm of qemu-server 9."""

    free_mib = 6144

    def add_vm(self, vmid, name, config=None, **more):
        """A copied config must not bring the name of its VM along."""
        return super().add_vm(vmid, name, config={**(config or {}), 'name': name}, **more)

    def _node_stats(self, online):
        return {**super()._node_stats(online), 'mem': self.used_mib << 20} if online else {}

    async def _permissions(self, values, user):
        """After API2/AccessControl.pm. The value 0 only means that a right does not propagate."""
        if self.hides_rights:
            raise PveError(403, 'Forbidden')
        path = values['path']
        return {path: {right: 0 for right in PRIVILEGES if self.allowed(user, path, right)}}

    async def _config_get(self, request):
        config = json.loads((await super()._config_get(request)).text)['data']
        return ok(config if request.query.get('current') == '1' else {**config, **self._vm(request).pending})

    async def _apply_config(self, vm, user, p):
        new = {**vm.config, **vm.pending, **p}
        if int(new.get('balloon', 0)) > int(str(new['memory']).removeprefix('current=')):
            raise PveError(500, 'balloon value too large (must be smaller than assigned memory)')
        return await super()._apply_config(vm, user, p)

    async def _do_start(self, vm, user, p):
        if int(vm.config['memory']) <= self.free_mib:
            return await super()._do_start(vm, user, p)

        async def fail():
            await self.pause(vm.start_secs)
            raise TaskError('start failed: QEMU exited with code 1')
        log = ['hook: 42-secret', "kvm: cannot set up guest memory 'pc.ram': Cannot allocate memory"]
        return await self.task(vm.node, 'qmstart', vm.vmid, user, fail, vm=vm, log=log)

    def _routes_disks(self):
        return [('PUT', '/nodes/{node}/qemu/{vmid}/resize', self._grow)]

    async def _grow(self, values, user):
        vm, disk, size = self.find(values['node'], values['vmid']), values['disk'], values['size']

        async def grow():
            volume, old = re.fullmatch(r'(.*),size=(\d+)G', vm.config[disk]).groups()
            new = int(size[:-1]) + (int(old) if size[0] == '+' else 0)
            if new < int(old):
                raise TaskError('shrinking disks is not supported')
            vm.config[disk] = f'{volume},size={new}G'
        return await self.task(vm.node, 'resize', vm.vmid, user, grow, vm=vm)


async def main():
    pve = Proxmox(host='127.0.0.1', port=0)
    pve.apitokens['noderoll@pve!roll'] = '42-secret'
    scope = {'pve': pve}

    def reset():
        pve.vms, pve.tasklog, pve.acl, pve.quorate, pve.time_scale = [], [], {}, True, 0
        pve.cts, pve.used_mib, pve.hides_rights = [], 2048, False
        pve.add_node('pve1')
        pve.storages['local']['files'] = {'a.iso'}
        pve.grant('noderoll@pve', '/', *RIGHTS.split())
        scope['vm'] = pve.add_vm(101, 'spare', status='running', config={
            'cores': '2', 'memory': '2048', 'smbios1': 'uuid=7b1c0f52-3a9e-4d61-8c27-5e0a4b9d1f36',
            'boot': 'order=ide2;scsi1;net0', 'ide2': 'local:iso/a.iso,media=cdrom,size=600M',
            'scsi0': 'local-lvm:vm-101-disk-0,size=100G', 'scsi1': 'local-lvm:vm-101-disk-1,size=32G'})

    scope['reset'] = reset
    await pve.start(*sys.argv[1:])
    while line := await asyncio.to_thread(sys.stdin.readline):
        if line == 'states\n':
            states = {vm.name: f"{vm.status} {vm.config['cores']}-{vm.config['memory']}" for vm in pve.vms}
            print(json.dumps(states), flush=True)
            continue
        exec(line, scope)
        print(json.dumps({'url': pve.url, 'status': scope['vm'].status, **scope['vm'].config}), flush=True)
    await pve.stop()


asyncio.run(main())
