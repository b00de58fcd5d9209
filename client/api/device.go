package api

import (
	"context"
	"fmt"
	"net/http"
)

// Device is a client with a device token, which may check in every person.
type Device struct {
	Client
	id uint64
}

// AddDevice creates a device. It needs an administrator and an unused name.
func (c Client) AddDevice(ctx context.Context, name string) (Device, error) {
	var out struct {
		ID    uint64 `json:"id"`
		Token string `json:"token"`
	}
	if err := c.Call(ctx, http.MethodPost, "/api/v1/tokens", NewKey(), map[string]string{"name": name}, &out); err != nil {
		return Device{}, fmt.Errorf("create device %s: %w", name, err)
	}
	c.Token = out.Token
	return Device{c, out.ID}, nil
}

// RemoveDevice revokes the token of a device.
func (c Client) RemoveDevice(ctx context.Context, d Device) error {
	return c.Call(ctx, http.MethodDelete, fmt.Sprint("/api/v1/tokens/", d.id), NewKey(), nil, nil)
}
