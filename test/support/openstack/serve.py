"""Serves the real Nova and Placement on 127.0.0.1, with two hosts and the servers `w-1` and `spare`, until stdin closes.

Nova's own test fixtures replace the hypervisor, Neutron, Glance, Cinder and the message queue.
This file replaces Keystone. Its login has the rights of a project member.
"""
import os

os.environ['OS_NOVA_DISABLE_EVENTLET_PATCHING'] = 'false'
import nova.tests.functional  # Patches the standard library, so it comes first.
from oslo_utils import netutils

netutils.get_my_ipv4 = lambda: '127.0.0.1'

import sys
import time
import unittest
import warnings

import eventlet.hubs
import eventlet.wsgi
import webob.dec
from nova import context
from nova.tests.functional import integrated_helpers
from nova.virt import fake

CREDENTIAL = {'id': sys.argv[1], 'secret': sys.argv[2]}
TOKEN = 'token-of-a-member'
# Name, CPUs and disk. No host has room for `huge`.
FLAVORS = [('small', 2, 20), ('large', 4, 20), ('small-disk', 4, 10), ('large-disk', 4, 40), ('huge', 8, 20)]
fake.MediumFakeDriver.vcpus, fake.MediumFakeDriver.memory_mb = 6, 65536


def slowly(method):
    def slow(*args, **kwargs):
        time.sleep(1.5)
        return method(*args, **kwargs)
    return slow


class Cloud(integrated_helpers._IntegratedTestBase):
    # As in production, the API answers before an action has ended.
    CAST_AS_CALL = False
    microversion = '2.60'

    def _setup_compute_service(self):
        self.flags(compute_driver='fake.MediumFakeDriver', service_down_time=86400)
        self._start_compute('host1')
        return self._start_compute('host2')

    def runTest(self):
        # The fixtures turn the warnings of libraries into errors.
        warnings.simplefilter('ignore')
        self.create_servers()
        # The flavors need several pages.
        self.flags(max_limit=4, group='api')
        for name in ('power_off', 'power_on', 'migrate_disk_and_power_off', 'confirm_migration'):
            setattr(fake.FakeDriver, name, slowly(getattr(fake.FakeDriver, name)))
        # The fixture's own context loses the id of the request.
        self.stub_out('nova.api.auth.NovaKeystoneContext._create_context', lambda env, **more: (
            context.RequestContext.from_environ(env, project_id=self.api_fixture.project_id, **more)))
        listener = eventlet.listen(('127.0.0.1', 0))
        self.url = f'http://127.0.0.1:{listener.getsockname()[1]}'
        eventlet.spawn(eventlet.wsgi.server, listener, webob.dec.wsgify(self.answer), log_output=False)
        print(self.url, file=sys.__stdout__, flush=True)
        eventlet.hubs.trampoline(sys.stdin.fileno(), read=True)
        os._exit(0)

    def create_servers(self):
        for name, cpu, disk in FLAVORS:
            flavor = dict(id=f'id-{name}', name=name, vcpus=cpu, ram=2048 * cpu, disk=disk)
            self.admin_api.post_flavor({'flavor': flavor})
        for name in ('w-1', 'spare'):
            self._create_server(name=name, flavor_id='id-small', networks='none')

    def answer(self, request):
        if request.path == '/servers-for-the-test':
            return webob.Response(json=self.api.get_servers())
        if request.path == '/v3/auth/tokens':
            return self.log_in(request.json['auth']['identity'])
        if request.headers.get('X-Auth-Token') != TOKEN:
            return webob.Response(status=401)
        request.headers.update({'X-Auth-User': 'fake', 'X-User-Id': 'fake', 'X-Roles': 'reader,member',
                                'X-Auth-Project-Id': self.api_fixture.project_id})
        return request.get_response(self.api_fixture.app())

    def log_in(self, identity):
        if identity != {'methods': ['application_credential'], 'application_credential': CREDENTIAL}:
            return webob.Response(status=401)
        endpoint = {'interface': 'public', 'region_id': 'RegionOne', 'url': f'{self.url}/v2.1'}
        reply = webob.Response(status=201, json={'token': {'catalog': [{'type': 'compute', 'endpoints': [endpoint]}]}})
        reply.headers['X-Subject-Token'] = TOKEN
        return reply


unittest.TextTestRunner().run(Cloud())
os._exit(1)
