// Selects one of a device's cameras.

/** CameraChoice identifies a camera. An empty choice means the front camera. */
export interface CameraChoice {
  id?: string | undefined;
  facing?: string | undefined; // the fallback for id, which a browser may change between visits
}

const size = { width: 1280, height: 720 };

/** openCamera opens the chosen camera. If that is gone, it opens another one, preferably on the same side. */
export async function openCamera(devices: MediaDevices, { id, facing }: CameraChoice): Promise<MediaStream> {
  try {
    if (id) return await devices.getUserMedia({ video: { ...size, deviceId: { exact: id } } });
  } catch (error) {
    if (!["OverconstrainedError", "NotFoundError"].includes((error as Error).name)) throw error;
  }
  return devices.getUserMedia({ video: { ...size, facingMode: facing || "user" } });
}

/** listCameras returns the ids of the cameras. Browsers reveal them only after the user has allowed a camera. */
export async function listCameras(devices: MediaDevices): Promise<string[]> {
  const all = await devices.enumerateDevices();
  return all.filter(({ kind, deviceId }) => kind === "videoinput" && deviceId).map(({ deviceId }) => deviceId);
}

/** cameraAfter returns the camera that follows the current one, or the first camera if the current one is unknown. */
export const cameraAfter = (ids: string[], current = ""): CameraChoice => ({ id: ids[(ids.indexOf(current) + 1) % ids.length] });
