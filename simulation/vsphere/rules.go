// The faults of vSphere that VMware's simulator lacks. Source: each method in the vSphere Web Services API reference.
package main

import (
	"slices"
	"time"

	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/methods"
	"github.com/vmware/govmomi/vim25/mo"
	"github.com/vmware/govmomi/vim25/soap"
	"github.com/vmware/govmomi/vim25/types"
)

const hostThreads = 16

var rules struct {
	Rights        []string
	HiddenTypes   []string // the user has no role on objects of these types
	MostMemoryMiB int32    // admission control starts no larger VM
}

// Runs before each method. It can return a fault, or another object that then executes the method.
func applyRules(ctx *simulator.Context, method *simulator.Method) (mo.Reference, types.BaseMethodFault) {
	if ctx.Session == nil {
		return nil, nil
	}
	for _, right := range rightsFor(method) {
		if !slices.Contains(rules.Rights, right) {
			return nil, &types.NoPermission{Object: &method.This, PrivilegeId: right}
		}
	}
	vm, _ := registry.Get(method.This).(*simulator.VirtualMachine)
	var fault types.BaseMethodFault
	switch request := method.Body.(type) {
	case *types.HasPrivilegeOnEntity:
		return &authorization{takeOver(method)}, nil
	case *types.PowerOffVM_Task, *types.ResetVM_Task:
		panic("a client has cut the power of a VM")
	case *types.ShutdownGuest:
		if vm.Guest.ToolsRunningStatus != "guestToolsRunning" {
			return nil, new(types.ToolsUnavailable)
		}
		return &guest{takeOver(method), vm}, nil
	case *types.PowerOnVM_Task:
		if fault = startFault(vm.Config.Hardware); fault == nil {
			ctx.WithLock(vm, func() { vm.Guest.ToolsRunningStatus = "guestToolsRunning" })
		}
	case *types.ReconfigVM_Task:
		fault = editFault(vm, request.Spec)
	}
	if fault != nil {
		return &failingVm{takeOver(method), fault}, nil
	}
	return nil, nil
}

// The simulator prefers its own object to a replacement, so it must not find that object.
func takeOver(method *simulator.Method) types.ManagedObjectReference {
	object := method.This
	method.This = types.ManagedObjectReference{}
	return object
}

func rightsFor(method *simulator.Method) (rights []string) {
	need := func(applies bool, more ...string) {
		if applies {
			rights = append(rights, more...)
		}
	}
	need(method.Name == "ShutdownGuest", "VirtualMachine.Interact.PowerOff")
	need(method.Name == "PowerOnVM_Task", "VirtualMachine.Interact.PowerOn")
	switch request := method.Body.(type) {
	case *types.RetrievePropertiesEx:
		need(slices.Contains(rules.HiddenTypes, request.SpecSet[0].ObjectSet[0].Obj.Type), "System.Read")
	case *types.ReconfigVM_Task:
		need(request.Spec.NumCPUs != 0, "VirtualMachine.Config.CPUCount")
		need(request.Spec.MemoryMB != 0, "VirtualMachine.Config.Memory")
		need(request.Spec.DeviceChange != nil,
			"VirtualMachine.Config.DiskExtend", "VirtualMachine.Config.EditDevice", "Datastore.AllocateSpace")
	}
	return rights
}

func startFault(hardware types.VirtualHardware) types.BaseMethodFault {
	switch {
	case hardware.NumCPU > hostThreads:
		return new(types.NotEnoughLogicalCpus)
	case rules.MostMemoryMiB > 0 && hardware.MemoryMB > rules.MostMemoryMiB:
		return new(types.InsufficientMemoryResourcesFault)
	}
	return nil
}

func editFault(vm *simulator.VirtualMachine, spec types.VirtualMachineConfigSpec) types.BaseMethodFault {
	switch {
	case spec.ChangeVersion != "" && spec.ChangeVersion != vm.Config.ChangeVersion:
		return new(types.ConcurrentAccess)
	case spec.DeviceChange != nil && len(vm.RootSnapshot) > 0:
		return new(types.InvalidDeviceOperation)
	}
	return nil
}

type authorization struct{ types.ManagedObjectReference }

func (*authorization) HasPrivilegeOnEntity(ctx *simulator.Context, request *types.HasPrivilegeOnEntity) soap.HasFault {
	answer := new(types.HasPrivilegeOnEntityResponse)
	for _, right := range request.PrivId {
		answer.Returnval = append(answer.Returnval, request.SessionId == ctx.Session.Key && slices.Contains(rules.Rights, right))
	}
	return &methods.HasPrivilegeOnEntityBody{Res: answer}
}

type guest struct {
	types.ManagedObjectReference
	vm *simulator.VirtualMachine
}

// No task shows that a guest is still shutting down. VMware Tools end before the VM is off.
func (g *guest) ShutdownGuest(*types.ShutdownGuest) soap.HasFault {
	g.vm.Guest.ToolsRunningStatus = "guestToolsNotRunning"
	time.AfterFunc(3*time.Second, func() {
		registry.WithLock(new(simulator.Context), g.vm, func() { g.vm.Runtime.PowerState = "poweredOff" })
	})
	return &methods.ShutdownGuestBody{Res: new(types.ShutdownGuestResponse)}
}

// Accepts a request, and lets its task fail later.
type failingVm struct {
	types.ManagedObjectReference
	fault types.BaseMethodFault
}

func (vm *failingVm) fail(*simulator.Task) (types.AnyType, types.BaseMethodFault) {
	return nil, vm.fault
}

func (vm *failingVm) PowerOnVMTask(ctx *simulator.Context, _ *types.PowerOnVM_Task) soap.HasFault {
	task := simulator.CreateTask(vm, "powerOn", vm.fail).Run(ctx)
	return &methods.PowerOnVM_TaskBody{Res: &types.PowerOnVM_TaskResponse{Returnval: task}}
}

func (vm *failingVm) ReconfigVMTask(ctx *simulator.Context, _ *types.ReconfigVM_Task) soap.HasFault {
	task := simulator.CreateTask(vm, "reconfigVm", vm.fail).Run(ctx)
	return &methods.ReconfigVM_TaskBody{Res: &types.ReconfigVM_TaskResponse{Returnval: task}}
}
